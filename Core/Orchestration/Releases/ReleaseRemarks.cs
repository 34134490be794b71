using SwarmOrleans.Contracts;

namespace SwarmOrleans.Orchestration.Releases;

/// <summary>What a record of a release says beside its outcome, for those who did not see the command end.</summary>
public static class ReleaseRemarks
{
    /// <summary>Its reason, or else the warnings about its services; empty for none.</summary>
    public static string Of(Release release)
    {
        var warnings = release.Services.Where(entry => entry.Warning.Length > 0)
            .Select(entry => $"warning: {entry.Name}: {entry.Warning}");
        return release.Reason.Length > 0 ? release.Reason : string.Join("; ", warnings);
    }
}

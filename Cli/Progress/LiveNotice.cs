using SwarmOrleans.Contracts;
using SwarmOrleans.Orchestration.Assessing;
using SwarmOrleans.Orchestration.Releases;

namespace SwarmOrleans.Cli.Progress;

/// <summary>Says once for each service of a release that its new version serves.</summary>
/// <param name="findUrls">The URLs of a service's routes.</param>
internal sealed class LiveNotice(Func<Service, CancellationToken, Task<List<string>>> findUrls)
{
    private readonly HashSet<string> _serving = [];
    private readonly HashSet<string> _announced = [];

    /// <summary>The line to print; null for none.</summary>
    public async Task<string?> ObserveAsync(
        Release release, RolloutProgress progress, CancellationToken cancellationToken)
    {
        var service = progress.Service;
        var entry = release.Services.FirstOrDefault(other => other.ServiceId == service.Id);
        if (entry is null || LiveServices.RemainingMonitor(release, entry, progress) is not { } remaining)
        {
            _serving.Remove(service.Id);
            return null;
        }

        // The proxies learn of a task a moment after the managers, so the first poll does not count.
        if (_serving.Add(service.Id) || !_announced.Add(service.Id))
        {
            return null;
        }

        var urls = service.Spec.Routes.Count > 0 ? await findUrls(service, cancellationToken) : [];
        var state = urls.Count > 0
            ? $"is live: requests to {string.Join(", ", urls)} go to the new version"
            : "runs the new version";
        var watch = remaining > TimeSpan.Zero ? $"; watching it for {Math.Ceiling(remaining.TotalSeconds)}s more" : "";
        return $"{entry.Name} {state}{watch}";
    }
}

namespace SwarmOrleans.Contracts;

/// <summary>Chooses the spec that a rollback of one service goes to (REL-6).</summary>
public static class RevisionChoice
{
    /// <summary>The rollout of the service's previous spec has failed, or was overtaken before it ended.</summary>
    public static bool IsPreviousUnfinished(Service service, IEnumerable<Revision> revisions)
    {
        var version = service.PreviousSpecVersion?.Index ?? 0;
        return service.PreviousSpec is not null && revisions.Any(r => r.IsUnfinished && r.SpecVersion.Index == version);
    }

    /// <summary>The newest other revision whose rollout has ended well; null if there is none.</summary>
    public static Revision? LastFinished(Service service, IEnumerable<Revision> revisions)
    {
        var version = service.SpecVersion?.Index ?? 0;
        return revisions.LastOrDefault(r => !r.IsUnfinished && r.SpecVersion.Index != version);
    }
}

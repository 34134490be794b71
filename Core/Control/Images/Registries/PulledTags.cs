using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.Images;

/// <summary>The tags that <c>compose pull</c> has found moved. A stack's next deployment follows them. Pure.</summary>
internal static class PulledTags
{
    private const int MaxTags = 1000;

    /// <exception cref="UseCaseException">The request is invalid.</exception>
    public static StoreTransaction Add(StoreView view, RecordPullRequest request)
    {
        if (request.Name.Length is 0 or > 255 || request.Tags.Any(tag => ImageReference.TryParse(tag) is null))
        {
            throw UseCaseException.Invalid("a stack name and valid image tags are required");
        }

        var stored = view.Find<StackOrder>(request.Name);
        var next = stored?.Clone() ?? new StackOrder { Id = request.Name, FirstBeginning = view.Version + 1 };
        var tags = next.PulledTags.Union(request.Tags).TakeLast(MaxTags).ToList();
        next.PulledTags.Clear();
        next.PulledTags.AddRange(tags);
        return stored is null ? new StoreTransaction().Create(next) : new StoreTransaction().Update(next);
    }

    public static bool Has(StoreView view, DeployStackRequest request, string tag) =>
        Follows(request) && view.Find<StackOrder>(request.Name)?.PulledTags.Contains(tag) == true;

    /// <summary>The stack's row after a change.</summary>
    public static StackOrder After(DeployStackRequest? request, StackOrder row)
    {
        if (request is null || !Follows(request) || row.PulledTags.Count == 0)
        {
            return row;
        }

        var deployed = request.Services.Select(spec => spec.Task?.Container?.Image.Split('@')[0] ?? "");
        var next = row.Clone();
        next.PulledTags.Clear();
        next.PulledTags.AddRange(row.PulledTags.Except(deployed));
        return next;
    }

    private static bool Follows(DeployStackRequest request) =>
        request is { OneOffService: null, Intent: not ChangeIntent.Scale }
        && request.ResolveImage != DeployStackRequest.Types.ResolveImage.Never;
}

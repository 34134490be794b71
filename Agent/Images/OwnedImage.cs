using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent.Images;

/// <summary>An image in the engine that this agent has pulled, or that swarmctl has built. Pure.</summary>
/// <param name="Image">The image.</param>
/// <param name="Pulls">The pulls whose names still lead to it.</param>
internal sealed record OwnedImage(EngineImage Image, IReadOnlyList<PulledImage> Pulls)
{
    /// <summary>Whether a user has given it a name. Removing the other names would free nothing.</summary>
    public bool HasForeignTag => Image.Tags.Select(Familiar).Except(NamesToRemove.Select(Familiar)).Any();

    /// <summary>The build tags are last, so that an interrupted removal leaves an image that is still ours.</summary>
    public IEnumerable<string> NamesToRemove => [.. BuiltNames, .. Pulls.Select(pull => pull.Reference), .. BuildTags];

    /// <summary>
    /// It stays while the managers use any of these. The latest build of a service stays while that is deployed, even
    /// on other nodes: without it, the next "up" would build and release whatever the source is by then.
    /// </summary>
    public IEnumerable<string> References
    {
        get
        {
            var stored = BuiltNames.Any() ? StoreNames.Select(name => SwarmImage.Prefix + name) : [];
            return [Image.Id, .. Image.Tags, .. Image.Digests, .. stored];
        }
    }

    /// <summary>The names that swarmctl has built it under, and handed over.</summary>
    public IEnumerable<string> BuiltNames =>
        Image.Tags.Where(tag => StoreNames.Any(name => Image.Tags.Contains(BuildTag.Of(name, Image.Id, tag))));

    private IEnumerable<string> BuildTags => Image.Tags.Where(tag => BuildTag.StoreNameOf(tag) is not null);

    private IEnumerable<string> StoreNames => Image.Tags.Select(BuildTag.StoreNameOf).OfType<string>().Distinct();

    private static string Familiar(string name) => ImageReference.TryParse(name)?.Familiar ?? name;
}

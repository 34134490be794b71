namespace SwarmOrleans.Contracts;

/// <summary>A reference to an image in the swarm's image store: <c>swarm.localhost/NAME[:TAG][@DIGEST]</c>.</summary>
public sealed record SwarmImage(string Name, string? Tag, string? Digest)
{
    /// <summary>Stands in the place of a registry. It is never resolved or dialed.</summary>
    public const string Prefix = "swarm.localhost/";

    /// <summary>The id of its <see cref="StoredImage"/>, if it has a digest.</summary>
    public string Id => $"{Name}@{Digest}";

    /// <summary>Whether the reference names the image store.</summary>
    public static bool IsNamedBy(string? image) => image?.StartsWith(Prefix, StringComparison.Ordinal) == true;

    /// <summary>Null unless the reference is valid and names the image store.</summary>
    public static SwarmImage? Of(string? image) =>
        IsNamedBy(image) && ImageReference.TryParse(image!) is { } reference ? new SwarmImage(reference.Repository, reference.Tag, reference.Digest) : null;

    /// <summary>The name in the store of any image: its reference without the registry. Null if the reference is invalid.</summary>
    public static SwarmImage? For(string image) => ImageReference.TryParse(image) is { } reference
        ? new SwarmImage(reference.Registry == ImageReference.DockerHub ? ImageReference.TryParse(reference.Familiar)!.Name : reference.Repository, reference.Tag, reference.Digest)
        : null;

    /// <summary>The name of a task's image in the node's engine. An image from the store has a tag for its digest, since the port that it was pulled from changes.</summary>
    public static string EngineNameOf(string image) => Of(image) is { Digest: { } digest } stored ? $"{Prefix}{stored.Name}:{digest.Replace(':', '-')}" : image;

    /// <summary>The stack whose deployers may push and use the name; null for a name without a slash, which only operators push and everyone may use.</summary>
    public static string? StackOf(string name) => name?.Split('/', 2) is [var stack, _] ? stack : null;

    /// <inheritdoc />
    public override string ToString() => Prefix + Name + (Tag is null ? "" : $":{Tag}") + (Digest is null ? "" : $"@{Digest}");
}

namespace SwarmOrleans.Cli.Contexts;

/// <summary>The swarm that a context belongs to, since one of its machines may later serve another.</summary>
/// <param name="directory">The context's; empty to store nothing.</param>
internal sealed class ClusterPin(string directory)
{
    public const string FileName = "cluster-id";

    /// <summary>Empty until it is known.</summary>
    public string Id { get; private set; } = Read(directory);

    public bool Excludes(ManagerProbe probe) => Id.Length > 0 && probe.ClusterId.Length > 0 && probe.ClusterId != Id;

    /// <summary>Keeps the first ID.</summary>
    public void Learn(string id, TextWriter warnings)
    {
        if (Id.Length > 0)
        {
            return;
        }

        Id = id;
        try
        {
            if (directory.Length > 0)
            {
                ContextStore.Replace(directory, FileName, [id]);
            }
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            warnings.WriteLine($"Warning: the context cannot remember its swarm: {e.Message}");
        }
    }

    private static string Read(string directory)
    {
        var path = Path.Combine(directory, FileName);
        return directory.Length > 0 && File.Exists(path) ? File.ReadAllText(path).Trim() : "";
    }
}

namespace SwarmOrleans.Contracts.Databases;

/// <summary>What a spec alone tells of a database server. Agents also see the image's command. Pure.</summary>
internal static class DatabaseSpecs
{
    /// <summary>The server that its command or the name of its image stands for; null for none.</summary>
    public static DatabaseKind? KindOf(ContainerSpec container)
    {
        var name = ImageReference.TryParse(container.Image)?.Repository.Split('/')[^1];
        var ofImage = DatabaseKind.All.FirstOrDefault(kind => kind.Images.Contains(name));
        if (container.Command.Count + container.Args.Count == 0)
        {
            return ofImage;
        }

        ofImage ??= DatabaseKind.OfVariables(ServerCommands.VariablesOf(container.Env));
        return CallsOf(container).Select(call => ServerCommands.KindOf(call, ofImage)).FirstOrDefault(k => k != null);
    }

    /// <summary>It runs a server, or whatever its image does.</summary>
    public static bool MayRunServer(ContainerSpec container) =>
        container.Command.Concat(container.Args).FirstOrDefault() is null or ['-', ..] || KindOf(container) != null;

    /// <summary>The value of PGDATA; null if the spec does not set it.</summary>
    public static string? DataVariableOf(ContainerSpec container) =>
        ServerCommands.VariablesOf(container.Env).GetValueOrDefault(DatabaseKind.PostgresData);

    /// <summary>Its command, and not its environment, says where the data is.</summary>
    public static bool HasDataFlag(ContainerSpec container)
    {
        var kinds = KindOf(container) is { } own ? [own] : DatabaseKind.All;
        return kinds.Any(kind => DataOf(container, kind) is { } data && data != DataVariableOf(container));
    }

    /// <summary>The data directory that a flag or a variable names; null if the image decides.</summary>
    public static string? DataOf(ContainerSpec container, DatabaseKind kind)
    {
        var lines = new CommandLines(ServerCommands.VariablesOf(container.Env));
        var server = lines.CallsOf(WordsOf(container)).FirstOrDefault(c => ServerCommands.KindOf(c, kind) == kind);

        // An unknown start script is likely to pass on a long flag, and may have short ones of its own.
        var flag = server is null
            ? ServerCommands.ValueOf(WordsOf(container), [.. kind.DataFlags.Where(name => name.Length > 2)])
            : ServerCommands.ValueOf(server, kind.DataFlags);
        return flag ?? (kind.DataVariable is { } variable ? lines.Variables.GetValueOrDefault(variable) : null);
    }

    /// <summary>The one of these mounts that has the data directory; null if the spec does not tell.</summary>
    public static Mount? DataMountOf(ContainerSpec container, DatabaseKind kind, IEnumerable<Mount> mounts) =>
        DataOf(container, kind) is { } data && !data.ContainsAny('$', '`')
            ? HolderOf(mounts, data)
            : mounts.Where(mount => kind.IsUsualMount(mount.Target)).MaxBy(mount => mount.Target.Length);

    /// <summary>The innermost mount that has a path.</summary>
    public static Mount? HolderOf(IEnumerable<Mount> mounts, string path) => mounts
        .Where(mount => IsWithin(path, mount.Target))
        .MaxBy(mount => LocalMounts.Normalize(mount.Target).Length);

    public static bool IsWithin(string path, string directory) =>
        $"{LocalMounts.Normalize(path)}/".StartsWith($"{LocalMounts.Normalize(directory)}/", StringComparison.Ordinal);

    private static IEnumerable<string[]> CallsOf(ContainerSpec container) =>
        new CommandLines(ServerCommands.VariablesOf(container.Env)).CallsOf(WordsOf(container));

    private static string[] WordsOf(ContainerSpec container) =>
        [.. container.Command.DefaultIfEmpty("docker-entrypoint.sh"), .. container.Args];
}

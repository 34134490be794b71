using SwarmOrleans.Contracts;

namespace SwarmOrleans.Control;

/// <summary>What a spec alone tells of a database server. Agents also see the image's command. Pure.</summary>
internal static class DatabaseImages
{
    private static readonly string[] Names = ["postgres", "postgis", "timescaledb", "mysql", "mariadb", "mongo"];
    private static readonly string[] Servers = ["postgres", "mysqld", "mariadbd", "mongod"];
    private static readonly string[] Directories = ["/var/lib/postgresql", "/var/lib/mysql", "/data/db"];

    public static bool HasKnownImage(ContainerSpec container) =>
        Names.Contains(ImageReference.TryParse(container.Image)?.Repository.Split('/')[^1]);

    /// <summary>It runs a server, or whatever its image does.</summary>
    public static bool MayRunServer(ContainerSpec container)
    {
        var program = container.Command.Concat(container.Args).FirstOrDefault();
        return program is null or ['-', ..] || Servers.Contains(program);
    }

    public static string? DataVariableOf(ContainerSpec container) =>
        container.Env.LastOrDefault(variable => variable.StartsWith("PGDATA=", StringComparison.Ordinal));

    public static bool HasDataFlag(ContainerSpec container) => container.Command.Concat(container.Args)
        .Any(word => word.Split('=')[0] is "-D" or "--datadir" or "--dbpath" or "data_directory");

    public static bool IsUsualDirectory(string path) =>
        Directories.Any(usual => $"{path}/".StartsWith($"{usual}/", StringComparison.Ordinal));
}

using SwarmOrleans.Contracts;

namespace SwarmOrleans.Silo.Dispatching;

/// <summary>
/// Prepares tasks for agents. Fills in default file owners and modes: Docker rejects a file without an owner, and makes one without a mode unreadable.
/// </summary>
internal static class AgentTasks
{
    private const string Root = "0";
    private const uint Readable = 0x124;

    public static SwarmTask Of(SwarmTask task)
    {
        // Most tasks have no files, and agents are told thousands at once.
        if (task.Spec?.Container is not { } container || container.Secrets.Count + container.Configs.Count == 0 || !FilesOf(container).Any(IsIncomplete))
        {
            return task;
        }

        var complete = task.Clone();
        foreach (var file in FilesOf(complete.Spec.Container))
        {
            file.Uid = file.Uid.Length == 0 ? Root : file.Uid;
            file.Gid = file.Gid.Length == 0 ? Root : file.Gid;
            file.Mode = file.Mode == 0 ? Readable : file.Mode;
        }

        return complete;
    }

    private static bool IsIncomplete(FileTarget file) => file.Uid.Length == 0 || file.Gid.Length == 0 || file.Mode == 0;

    private static IEnumerable<FileTarget> FilesOf(ContainerSpec container) =>
        container.Secrets.Select(s => s.File).Concat(container.Configs.Select(c => c.File)).Where(f => f is not null);
}

namespace SwarmOrleans.Restic;

/// <summary>Ranks restic below the tasks. It would inherit the weights and the OOM score that protect swarmd.</summary>
internal static class ResticPriority
{
    private const string OomScore = "500";

    // Half the weight of a container.
    private static readonly string[] Scope =
        ["systemd-run", "--scope", "--quiet", "--collect", "--property=CPUWeight=50", "--property=IOWeight=50"];

    private static readonly Lazy<Task<string[]>> ScopePrefix = new(FindScopeAsync);
    private static readonly Lazy<Task<string[]>> NicePrefix = new(FindNiceAsync);

    /// <summary>The programs to start a command with. Each replaces itself with the next.</summary>
    public static async Task<string[]> PrefixAsync(ResticCommand command, CancellationToken cancellationToken)
    {
        if (!command.IsTransfer)
        {
            return [];
        }

        var scope = await ScopePrefix.Value.WaitAsync(cancellationToken);
        var nice = await NicePrefix.Value.WaitAsync(cancellationToken);

        // A service may be down until its download has ended.
        return command.Arguments[0] is "restore" or "dump" ? scope : [.. scope, .. nice];
    }

    public static void RaiseOomScore(int processId)
    {
        try
        {
            File.WriteAllText($"/proc/{processId}/oom_score_adj", OomScore);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // It has exited.
        }
    }

    private static async Task<string[]> FindScopeAsync()
    {
        // systemd sets this for its services. Versions before 254 lack the flag, and expand nothing.
        var isService = Environment.GetEnvironmentVariable("INVOCATION_ID") is not null;
        return isService && Environment.IsPrivilegedProcess
            ? await FirstWorkingAsync([[.. Scope, "--expand-environment=no"], Scope])
            : [];
    }

    private static async Task<string[]> FindNiceAsync()
    {
        var cpu = await FirstWorkingAsync([["nice", "-n", "5"]]);
        var disk = await FirstWorkingAsync([["ionice", "-c", "2", "-n", "7"]]);
        return [.. cpu, .. disk];
    }

    private static async Task<string[]> FirstWorkingAsync(string[][] prefixes)
    {
        foreach (var prefix in prefixes)
        {
            if (Programs.Find(prefix[0]) is not { } program)
            {
                continue;
            }

            string[] words = [program, .. prefix.Skip(1)];
            if (await Programs.TryAsync([.. words, "true"], CancellationToken.None) is not null)
            {
                return words;
            }
        }

        return [];
    }
}

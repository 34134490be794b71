using System.Text;
using SwarmOrleans.Lab.Hosts;

namespace SwarmOrleans.Lab;

/// <summary>Describes a lab after a failure, when any part of it may hang.</summary>
internal static class FailureReport
{
    private const int LogLines = 25;
    private const string TaskHistories = "swarmctl service ls -q | xargs -rn 1 swarmctl service ps --all";

    public static async Task<string> SaveAsync(TestLab lab, string name)
    {
        var report = new StringBuilder();
        await AppendOutputAsync(report, lab.Swarm.Contact, "swarmctl", "node", "ls");
        await AppendOutputAsync(report, lab.Swarm.Contact, "swarmctl", "task", "ls");
        await AppendOutputAsync(report, lab.Swarm.Contact, "sh", "-c", TaskHistories);
        foreach (var host in lab.Hosts.Where(host => host.IsOn))
        {
            host.Swarmd.CopyHelperLogs();
            if (host.Engine.Process.IsRunning)
            {
                await AppendOutputAsync(report, host, "docker", "ps", "--all");
            }
        }

        foreach (var log in Directory.GetFiles(lab.LogDirectory, "*.log").Order(StringComparer.Ordinal))
        {
            report.Append("--- ").AppendLine(Path.GetFileName(log));
            report.AppendJoin('\n', File.ReadLines(log).TakeLast(LogLines)).AppendLine();
        }

        report.Append("All logs are in ").AppendLine(lab.LogDirectory);
        await File.WriteAllTextAsync(Path.Combine(lab.LogDirectory, $"{name}.txt"), report.ToString());
        return report.ToString();
    }

    private static async Task AppendOutputAsync(StringBuilder report, Host host, params string[] command)
    {
        if (host.IsOn)
        {
            var result = await host.TryAsync("timeout", ["10", .. command]);
            report.Append("--- ").Append(host.Name).Append(": ").AppendJoin(' ', command).AppendLine();
            report.Append(result.StandardOutput).Append(result.StandardError);
        }
    }
}

using System.Text.RegularExpressions;
using CliWrap.Buffered;
using SwarmOrleans.Lab.Hosts;

namespace SwarmOrleans.Tests.EndToEnd.Harness;

/// <summary>Command lines as a user types them. Their output includes standard error.</summary>
internal static class Shell
{
    /// <summary>Runs a command line, which must succeed.</summary>
    public static Task<string> ShellAsync(this Host host, string line) =>
        host.RunAsync("bash", "-eo", "pipefail", "-c", $"exec 2>&1; {line}");

    /// <summary>Runs a command line, which must exit with this status.</summary>
    public static async Task<string> ShellFailsAsync(this Host host, string line, int status = 255)
    {
        var result = await TryAsync(host, line);
        Assert.True(result.ExitCode == status, $"{line}: exit status {result.ExitCode}\n{result.StandardOutput}");
        return result.StandardOutput;
    }

    /// <summary>Repeats a command line until its output matches, whatever its exit status.</summary>
    public static Task UntilPrintsAsync(this Host host, string line, string pattern, int seconds = 120) =>
        Wait.UntilAsync($"{line} prints {pattern}", () => PrintsAsync(host, line, pattern), seconds);

    /// <summary>Waits until the host reaches a task of the image tiny at ADDRESS:PORT.</summary>
    public static Task UntilReachesAsync(this Host host, string endPoint) => Wait.UntilAsync(
        $"{host} reaches {endPoint}",
        async () => await host.GetAsync($"http://{endPoint}/cgi-bin/who") != "");

    /// <summary>Runs a command line in the host's container of a service.</summary>
    public static async Task<string> InsideAsync(this Host host, string service, string line)
    {
        var containers = await host.Engine.ContainersAsync(service);
        if (containers.Length == 0)
        {
            throw new LabException($"{host} has no container of {service}");
        }

        return await host.Engine.DockerAsync("exec", containers[0], "sh", "-c", line);
    }

    private static Task<BufferedCommandResult> TryAsync(Host host, string line) =>
        host.TryAsync("bash", "-eo", "pipefail", "-c", $"exec 2>&1; {line}");

    private static async Task<bool> PrintsAsync(Host host, string line, string pattern)
    {
        var output = (await TryAsync(host, line)).StandardOutput;
        if (!Regex.IsMatch(output, pattern))
        {
            // The wait reports the last of these.
            throw new LabException(output);
        }

        return true;
    }
}

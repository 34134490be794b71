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

    /// <summary>The addresses of a name, in order, as the host's container of a service resolves it.</summary>
    public static async Task<string[]> LookUpAsync(this Host host, string service, string name)
    {
        var lookUp = $"nslookup -type=a {name} | sed -n '/^Name:/,$s/^Address: //p'";
        return [.. (await host.InsideAsync(service, lookUp)).Lines().Order(StringComparer.Ordinal)];
    }

    /// <summary>Waits until the host's container of a service resolves a name to exactly these addresses.</summary>
    public static Task UntilResolvesAsync(this Host host, string service, string name, params string[] addresses) =>
        Wait.UntilAsync(
            $"{service} on {host} resolves {name} to {string.Join(' ', addresses)}",
            async () => (await host.LookUpAsync(service, name)).SequenceEqual(addresses.Order(StringComparer.Ordinal)));

    /// <summary>Waits until the host's container of a service reaches a task of the image tiny.</summary>
    public static Task UntilTaskReachesAsync(this Host host, string service, string target) => Wait.UntilAsync(
        $"{service} on {host} reaches {target}",
        async () => await host.InsideAsync(service, $"timeout 2 wget -qO- http://{target}/cgi-bin/who") != "");

    /// <summary>The address of a container in one of its networks.</summary>
    public static Task<string> AddressOfAsync(this Host host, string container, string network) =>
        host.Engine.InspectAsync(container, $$$"""{{(index .NetworkSettings.Networks "{{{network}}}").IPAddress}}""");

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

using System.Diagnostics;
using System.Globalization;
using SwarmOrleans.Lab.Hosts;

namespace SwarmOrleans.Lab.Commands;

/// <summary>A lab that another process owns, found through its directory.</summary>
internal sealed class RunningLab(string name)
{
    private readonly string _directory = TestLab.DirectoryOf(name);

    public int Exec(string host, string[] command)
    {
        var initFile = Path.Combine(_directory, host, "init");
        if (!IsUp() || !File.Exists(initFile))
        {
            throw new LabException($"the lab {name} has no running host {host}");
        }

        var onHost = HostCommand.Create(ReadId(initFile), command.FirstOrDefault("bash"), command.Skip(1));

        // Unlike CliWrap, Process can pass the terminal on.
        var start = new ProcessStartInfo(onHost.TargetFilePath, onHost.Arguments);
        foreach (var (variable, value) in onHost.EnvironmentVariables)
        {
            start.Environment[variable] = value;
        }

        Console.CancelKeyPress += (_, e) => e.Cancel = true;
        using var process = Process.Start(start)!;
        process.WaitForExit();
        return process.ExitCode;
    }

    public Task PowerAsync(string state, string host) => IsUp()
        ? PowerSwitch.RequestAsync(_directory, state, host)
        : throw new LabException($"there is no lab {name}");

    public void PrintLogs(string? host)
    {
        var directory = TestLab.LogDirectoryOf(name);
        var logs = Directory.Exists(directory) ? Directory.GetFiles(directory, $"{host ?? "*"}-*.log") : [];
        if (logs.Length == 0)
        {
            throw new LabException($"there are no such logs in {directory}");
        }

        foreach (var log in logs.Order(StringComparer.Ordinal))
        {
            Console.WriteLine($"--- {Path.GetFileName(log)}");
            Console.Write(File.ReadAllText(log));
        }
    }

    public async Task RemoveAsync()
    {
        if (!Directory.Exists(_directory))
        {
            throw new LabException($"there is no lab {name}");
        }

        if (!IsUp())
        {
            // A reboot of this machine has left the directory.
            await Watchdog.ForHosts(_directory).DisposeAsync();
            return;
        }

        await Tools.RunAsync("bash", "-c", $"kill {ReadId(Path.Combine(_directory, "owner"))}");
        await Wait.UntilAsync("the lab is gone", () => !Directory.Exists(_directory));
    }

    private static int ReadId(string file) => int.Parse(File.ReadAllText(file), CultureInfo.InvariantCulture);

    // The process ids in the directory are valid only while a host holds the lock.
    private bool IsUp()
    {
        var file = Path.Combine(_directory, "lock");
        if (!File.Exists(file))
        {
            return false;
        }

        using var probe = Process.Start("flock", ["--nonblock", file, "true"]);
        probe.WaitForExit();
        return probe.ExitCode != 0;
    }
}

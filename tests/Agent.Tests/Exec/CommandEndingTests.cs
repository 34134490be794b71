using System.Diagnostics;
using System.Globalization;
using SwarmOrleans.Agent.Exec;
using SwarmOrleans.Agent.Linux;
using SwarmOrleans.Testing;

namespace SwarmOrleans.Tests.Unit.Agent;

/// <summary>Real processes, in a session of their own. Each script prints a line when it is ready.</summary>
public sealed class CommandEndingTests : IDisposable
{
    private Process _runtime = null!;
    private int _leader;

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    public void Dispose()
    {
        UnixSignals.SendToGroup(_leader, UnixSignals.Kill);
        _runtime.Dispose();
    }

    [Theory]
    [Covers("BAK-110")]
    [InlineData("echo; exec sleep 60")]
    [InlineData("sh -c 'echo; sleep 60; echo inner'; echo outer")]
    [InlineData("yes | { echo; sleep 60; echo next; } | cat")]
    [InlineData("echo; while :; do sh -c 'sleep 0.001'; done")]
    [InlineData("sleep 60 & (sleep 60 &); echo; exec sleep 60")]
    [InlineData("(trap '' HUP; echo >&2; exec yes) | sleep 60")]
    public async Task Command_EndsWithAllItsProcesses_AndTakesNoFurtherStep(string script)
    {
        await StartAsync(script);

        Assert.True(await CommandEnding.SignalAsync(_leader, UnixSignals.Hangup));

        Assert.Equal("status 129\n", await _runtime.StandardOutput.ReadToEndAsync(Stop));
        Assert.Empty(Members());
    }

    [Fact]
    [Covers("BAK-110")]
    public async Task Child_ExitsWithStatus1_AndOnlyTheCommandGetsTheSignal()
    {
        await StartAsync("trap 'hung=up' HUP; sh -c 'echo; exec sleep 60'; echo $? $hung");

        Assert.True(await CommandEnding.SignalAsync(_leader, UnixSignals.Hangup));

        Assert.Equal("1 up\nstatus 0\n", await _runtime.StandardOutput.ReadToEndAsync(Stop));
    }

    [Fact]
    public async Task ChildThatIgnoresTheSignal_GoesOn()
    {
        await StartAsync("(trap '' HUP; echo; read -r line; echo $line); echo next");

        Assert.True(await CommandEnding.SignalAsync(_leader, UnixSignals.Hangup));

        Assert.Equal("status 129", await _runtime.StandardOutput.ReadLineAsync(Stop));
        await _runtime.StandardInput.WriteLineAsync("alive");
        Assert.Equal("alive\n", await _runtime.StandardOutput.ReadToEndAsync(Stop));
    }

    private List<ProcessStatus> Members() => ProcessStatus.ReadAll().FindAll(process => process.Session == _leader);

    // The outer shell stands for the container runtime.
    private async Task StartAsync(string script)
    {
        const string Runtime = """env --default-signal setsid sh -c "exec 2>&1; echo \$\$; $0"; echo status $?""";
        _runtime = Process.Start(new ProcessStartInfo("sh", ["-c", Runtime, script])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        })!;
        _leader = int.Parse((await _runtime.StandardOutput.ReadLineAsync(Stop))!, CultureInfo.InvariantCulture);
        await _runtime.StandardOutput.ReadLineAsync(Stop);
    }
}

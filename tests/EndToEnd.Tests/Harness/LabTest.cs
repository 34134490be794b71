using SwarmOrleans.Lab.Hosts;
using SwarmOrleans.Lab.Swarms;

namespace SwarmOrleans.Tests.EndToEnd.Harness;

/// <summary>A test on a lab of its own. After a failure, the test's output has the lab's state and logs.</summary>
public abstract class LabTest : IAsyncDisposable
{
    private TestLab? _lab;

    protected TestLab Lab => _lab ?? throw new InvalidOperationException("the test has not started a lab");

    protected Swarm Swarm => Lab.Swarm;

    protected IReadOnlyList<Host> Hosts => Lab.Hosts;

    protected Host Client => Lab.Client;

    public async ValueTask DisposeAsync()
    {
        if (_lab is null)
        {
            return;
        }

        var hasFailed = TestContext.Current.TestState?.Result == TestResult.Failed;
        try
        {
            if (hasFailed)
            {
                TestContext.Current.TestOutputHelper?.WriteLine(await _lab.SaveReportAsync(GetType().Name));
            }
        }
        finally
        {
            await ReleaseAsync(hasFailed);
        }
    }

    /// <summary>Starts the lab, or skips the test if this machine lacks root or a tool.</summary>
    protected Task StartAsync(LabOptions options, params string[] tools) =>
        UseAsync(options, tools, () => TestLab.StartAsync(options));

    private protected async Task UseAsync(LabOptions options, string[] tools, Func<Task<TestLab>> start)
    {
        if (options.FindMissing(tools) is { } missing)
        {
            Assert.Skip(missing);
        }

        _lab = await start();
    }

    private protected virtual ValueTask ReleaseAsync(bool hasFailed) => Lab.DisposeAsync();
}

using System.CommandLine;
using Google.Protobuf.WellKnownTypes;
using Grpc.Core;
using SwarmOrleans.Cli.Commands.Lifecycle;
using SwarmOrleans.Cli.Commands.Routes;
using SwarmOrleans.Cli.Contexts;
using SwarmOrleans.Cli.Objects;
using SwarmOrleans.Cli.Platform;
using SwarmOrleans.Cli.Progress;
using SwarmOrleans.Cli.Projects;
using SwarmOrleans.Contracts;
using ReleaseOutcome = SwarmOrleans.Contracts.Release.Types.Outcome;

namespace SwarmOrleans.Cli.Commands.Releases;

/// <summary>Waits for a deployment or rollback, and reports the outcome of its release.</summary>
internal sealed class DeploymentWait
{
    private const string ErrorPrefix = "Error: ";

    private readonly GlobalOptions _globals;
    private readonly ParseResult _result;
    private readonly StackScope _stack;
    private readonly DeployStackResponse _response;
    private readonly HashSet<string> _warnings = new(StringComparer.Ordinal);

    public DeploymentWait(GlobalOptions globals, ParseResult result, StackScope stack, DeployStackResponse response)
    {
        _globals = globals;
        _result = result;
        _stack = stack;
        _response = response;
        var live = new LiveNotice(new RouteReport(globals, result).FindUrlsAsync);
        Release = response.Release is null
            ? null
            : new ReleaseWatch(response.Release, ReadAsync) { Live = live, OnSiteWait = globals.Error.WriteLine };
    }

    /// <summary>Null if nothing has changed, or the managers are too old.</summary>
    public ReleaseWatch? Release { get; }

    /// <summary>False for <c>up -d</c>, which only looks at the release once more at its end.</summary>
    public bool AwaitsRelease { get; set; } = true;

    /// <summary>The names of the services whose failure was only a warning.</summary>
    public HashSet<string> Tolerated { get; } = new(StringComparer.Ordinal);

    private string Subject => Release is null ? "the deployment" : $"release {Release.Current.Number}";

    private string Lookup => _stack.Command(Release is null ? "ps" : "history");

    // Standard output is kept for JSON if that was asked for.
    private TextWriter Output => _globals.IsJson(_result) ? _globals.Error : _globals.Output;

    /// <summary>Prints the release's number, as progress, unless live rows are going to follow the release.</summary>
    public void Announce(bool isFollowed = false)
    {
        if (Release is not null)
        {
            if (!_globals.Live.IsOn || !isFollowed)
            {
                _globals.Error.WriteLine($"Release {Release.Current.Number} is running.");
            }

            WarnOfRelease();
        }
    }

    /// <summary>Runs a step between the request and the wait.</summary>
    public Task GuardAsync(Func<Task> step, CancellationToken cancellationToken) =>
        WaitGuard.RunAsync(_globals, Subject, Lookup, step, cancellationToken);

    /// <param name="waitForServices">Shows the progress, and returns the failures that it has seen.</param>
    /// <param name="limit">The value of <c>--wait-timeout</c>.</param>
    /// <param name="cancellationToken">Is cancelled by a signal.</param>
    /// <exception cref="CommandException">The deployment has not succeeded.</exception>
    public async Task RunAsync(
        Func<CancellationToken, Task<IReadOnlyList<ServiceFailure>>> waitForServices,
        Duration? limit,
        CancellationToken cancellationToken)
    {
        IReadOnlyList<ServiceFailure> seen = [];
        var hint = $"{Subject} continues in the background; see {Lookup}";
        await GuardAsync(() => WaitLimit.RunAsync(limit, hint, WaitAsync, cancellationToken), cancellationToken);
        WarnOfRelease();
        var unplaced = seen.Where(failure => failure.IsUnplaced).ToList();
        StackReport.Warn(_globals, unplaced.Select(end => $"{end.Service} has not started yet: {end.Reason}"));

        var decided = Release?.Failures.Where(failure => Release.HasEnded || !Tolerated.Contains(failure.Service));
        var failures = (decided ?? []).UnionBy(seen.Except(unplaced), failure => failure.Service).ToList();
        if (failures.Count > 0 || Release?.Current.Outcome is ReleaseOutcome.Failed or ReleaseOutcome.RolledBack)
        {
            await ReportFailureAsync(failures, cancellationToken);
            var deployed = StackPlans.ServicesOf(_response).Select(change => change.Name);
            var count = deployed.Union(failures.Select(failure => failure.Service)).Count();
            var message = ReleaseTexts.Failure(Release?.Current, _stack.Name, failures, count);
            throw new CommandException(_globals.Wrapped(ErrorPrefix + message)[ErrorPrefix.Length..]);
        }

        if (Release is not null)
        {
            var writer = AwaitsRelease ? Output : _globals.Error;
            await writer.WriteLineAsync(ReleaseTexts.Success(Release.Current, _stack));
        }

        await new RouteReport(_globals, _result).WriteAsync(Output, _response, cancellationToken);

        async Task WaitAsync(CancellationToken stop)
        {
            seen = await waitForServices(stop);
            _globals.Live.Finish();
            if (Release is not null)
            {
                await (AwaitsRelease ? Release.WaitForEndAsync(TimeProvider.System, stop) : Release.RefreshAsync(stop));
            }
        }
    }

    private async Task ReportFailureAsync(List<ServiceFailure> failures, CancellationToken cancellationToken)
    {
        await new FailureReport(_globals, _result).WriteAsync(failures, cancellationToken);
        if (Release is null || Release.Current.Outcome == ReleaseOutcome.Succeeded)
        {
            return;
        }

        foreach (var line in ReleaseTexts.OfRollback(Release.Current))
        {
            await _globals.Error.WriteLineAsync(_globals.Wrapped(line));
        }

        try
        {
            var request = new ListReleasesRequest { Stack = _stack.Name };
            var history = await Client().ListReleasesAsync(request, cancellationToken: cancellationToken);
            var services = await StackServices.ListAsync(
                _globals.Client(_result), _stack.Name, leaving: false, cancellationToken);
            if (WayBack.Of(Release.Current, history.Releases, services) is { } number)
            {
                await _globals.Error.WriteLineAsync(
                    $"To go back to release {number}, run {_stack.Command("rollback", number)}.");
                await new RollbackHints(_globals.Connect(_result), _globals.Error) { Known = _response.Warnings }
                    .WriteAsync(_stack.Name, number, cancellationToken);
            }
        }
        catch (RpcException e)
        {
            StackReport.Warn(_globals, [$"cannot read the history: {_globals.Manager.Describe(e)}"]);
        }
    }

    private void WarnOfRelease()
    {
        var entries = Release?.Current.Services.Where(entry => entry.Warning.Length > 0) ?? [];
        foreach (var warning in entries.Select(entry => $"Warning: {entry.Name}: {entry.Warning}").Where(_warnings.Add))
        {
            _globals.Error.WriteLine(_globals.Wrapped(warning));
        }
    }

    private ReleaseControl.ReleaseControlClient Client() => new(_globals.Connect(_result));

    private async Task<Release?> ReadAsync(CancellationToken cancellationToken)
    {
        try
        {
            var request = new GetReleaseRequest { ReleaseId = _response.Release.Id };
            return (await Client().GetReleaseAsync(request, cancellationToken: cancellationToken)).Release;
        }
        catch (RpcException e) when (e.StatusCode == StatusCode.NotFound)
        {
            return null;
        }
    }
}

using System.Net;
using Docker.DotNet;
using Docker.DotNet.Models;
using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Agent.Docker;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent.Lifecycle;

/// <summary>The health checks and processes of a container.</summary>
internal static class ContainerInspection
{
    // The engine keeps no more, and 4 KiB of each one's output.
    private const int MaxChecks = 5;

    /// <summary>Pure. The container is null if it is gone.</summary>
    public static TaskInspection Of(ContainerInspectResponse? container)
    {
        if (container?.State is not { } state)
        {
            return new TaskInspection();
        }

        var inspection = new TaskInspection { IsRunning = state.Running && !state.Restarting, IsPaused = state.Paused };
        if (inspection is { IsRunning: true, IsPaused: false })
        {
            inspection.Health = HealthOf(container);
        }

        foreach (var check in (state.Health?.Log ?? []).TakeLast(MaxChecks))
        {
            inspection.HealthChecks.Add(new HealthCheckRun
            {
                StartedAt = check.Start.ToUniversalTime().ToTimestamp(),
                Duration = (check.End - check.Start).ToDuration(),
                ExitCode = (int)check.ExitCode,
                Output = HealthCheckOutput.WithoutColours(check.Output ?? "").ReplaceLineEndings("\n").TrimEnd(),
            });
        }

        return inspection;
    }

    public static Task AddProcessesAsync(
        this TaskInspection inspection, IContainerOperations containers, string id, CancellationToken cancellationToken)
    {
        return Errors.TranslateAsync(AddAsync);

        async Task AddAsync()
        {
            try
            {
                var parameters = new ContainerListProcessesParameters { PsArgs = "-efww" };
                var listed = await containers.ListProcessesAsync(id, parameters, cancellationToken);
                ProcessTable.Add(inspection, listed.Processes ?? []);
            }
            catch (DockerApiException e) when (e.StatusCode is HttpStatusCode.Conflict or HttpStatusCode.NotFound)
            {
                // It has exited meanwhile.
                inspection.IsRunning = false;
                inspection.Health = "";
            }
            catch (DockerApiException e)
            {
                inspection.ProcessesError = $"the engine cannot list them: {Errors.Message(e)}";
            }
        }
    }

    // After a pause the engine says "unhealthy" until the next check.
    private static string HealthOf(ContainerInspectResponse container) => container.State?.Health?.Status switch
    {
        "unhealthy" => ContainerHealth.HasFailed(container) ? "unhealthy" : "starting",
        "healthy" => "healthy",
        "starting" => "starting",
        _ => "",
    };
}

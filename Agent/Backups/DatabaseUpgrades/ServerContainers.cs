using SwarmOrleans.Agent.Docker;
using SwarmOrleans.Agent.Images;
using SwarmOrleans.Agent.Secrets;
using SwarmOrleans.Agent.Volumes;
using SwarmOrleans.Contracts;
using HostConfig = Docker.DotNet.Models.HostConfig;

namespace SwarmOrleans.Agent.Backups;

/// <summary>Runs database servers outside tasks, with the settings, secrets and configs of their service.</summary>
internal sealed class ServerContainers(
    IEngine engine, ImagePull images, IsolatedContainers containers, string filesDirectory, TimeProvider time)
{
    private const int FirstOomVictim = 1000;

    public Task RemoveAsync(string operationId) => containers.RemoveAsync(operationId);

    /// <summary>Pulls the new image, and notes the IDs of both in the plan.</summary>
    public async Task<PostgresImage> PullAsync(UpgradeCommand upgrade, CancellationToken cancellationToken)
    {
        var plan = upgrade.Plan;
        var filter = EngineNetworkCalls.Filter("label", $"com.docker.swarm.task.id={plan.TaskId}");
        var running = await engine.Client.Containers.ListContainersAsync(new() { Filters = filter }, cancellationToken);
        if (running.Count == 0)
        {
            throw new BackupException("the server has stopped before the upgrade began");
        }

        var next = await ExpandAsync(upgrade, upgrade.Next, cancellationToken);
        next.Image = await images.RunAsync(next, taskId: "", cancellationToken);
        plan.Next.ImageId = await IdOfAsync(next.Image, cancellationToken) ?? "";
        plan.Former.ImageId = running[0].ImageID;
        var probe = new ImageProbe(engine.Client, containers, time);
        if (await IdOfAsync(plan.Former.Image, cancellationToken) is { } id && id != plan.Former.ImageId)
        {
            var former = await ExpandAsync(upgrade, upgrade.Task.Spec.Container, cancellationToken);
            if ((await probe.RunAsync(former, upgrade.Task.Id, cancellationToken))?.Major != plan.Former.Major)
            {
                throw new BackupException(
                    $"{plan.Former.Image} now names another version, so there would be no way back; "
                    + $"first deploy an image whose name means PostgreSQL {plan.Former.Major}");
            }
        }

        return await probe.RunAsync(next, upgrade.Task.Id, cancellationToken)
            ?? throw new BackupException($"image {plan.Next.Image} has no program postgres, or does not set PGDATA");
    }

    /// <summary>The ID of a spec's image, which is pulled if the engine lacks it.</summary>
    public async Task<string> FindImageAsync(ContainerSpec spec, CancellationToken cancellationToken) =>
        await IdOfAsync(spec.Image, cancellationToken)
        ?? await IdOfAsync(await images.RunAsync(spec, taskId: "", cancellationToken), cancellationToken)
        ?? throw new BackupException($"the engine lacks the image {spec.Image}");

    /// <summary>A copy of a spec without templates.</summary>
    public async Task<ContainerSpec> ExpandAsync(
        UpgradeCommand upgrade, ContainerSpec spec, CancellationToken cancellationToken) =>
        (await InputsOf(upgrade).ExpandAsync(TaskOf(upgrade, spec), cancellationToken)).Spec.Container;

    public async Task RunAsync(
        UpgradeCommand upgrade,
        ContainerSpec spec,
        string imageId,
        string title,
        Func<IsolatedContainer, Task> work,
        CancellationToken cancellationToken)
    {
        var task = TaskOf(upgrade, spec);
        var files = InputsOf(upgrade).FilesOf(task);
        try
        {
            var traits = await engine.TraitsAsync(cancellationToken);
            await files.WriteAsync(traits.Users, cancellationToken);
            var parameters = ContainerMapper.Map(task, files, traits);
            parameters.Image = imageId;
            parameters.Env = [.. await files.ReadVariablesAsync(cancellationToken), .. parameters.Env ?? []];
            parameters.Tty = false;
            Adapt(parameters.HostConfig!, spec);
            await containers.RunAsync(task.Id, title, parameters, work, cancellationToken);
        }
        finally
        {
            files.Remove();
        }
    }

    private static void Adapt(HostConfig host, ContainerSpec spec)
    {
        host.OomScoreAdj = FirstOomVictim;
        if (spec.Hostname.Length > 0)
        {
            host.ExtraHosts = [.. host.ExtraHosts ?? [], $"{spec.Hostname}:127.0.0.1"];
        }

        // Root copies the configuration, whose owner may have another number in the new image.
        host.CapAdd = [.. host.CapAdd ?? [], "CAP_CHOWN", "CAP_DAC_OVERRIDE", "CAP_FOWNER"];
    }

    private static SwarmTask TaskOf(UpgradeCommand upgrade, ContainerSpec spec) =>
        new(upgrade.Task) { Spec = new TaskSpec(upgrade.Task.Spec) { Container = spec.Clone() } };

    private async Task<string?> IdOfAsync(string image, CancellationToken cancellationToken)
    {
        var name = SwarmImage.EngineNameOf(image);
        return (await engine.Client.Images.InspectImageAsync(name, cancellationToken).OrNullAsync())?.ID;
    }

    private TaskInputs InputsOf(UpgradeCommand upgrade)
    {
        var changes = upgrade.Secrets.Select(secret => new Assignment { Secret = secret })
            .Concat(upgrade.Configs.Select(config => new Assignment { Config = config }))
            .Select(assignment => new AssignmentChange { Assignment = assignment });
        var dependencies = new DependencySet();
        dependencies.Add(new AssignmentsMessage { Changes = { changes } });
        return new TaskInputs(dependencies, filesDirectory, _ => Task.FromResult(upgrade.Node));
    }
}

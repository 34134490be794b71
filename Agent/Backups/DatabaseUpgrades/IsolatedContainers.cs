using Docker.DotNet;
using Docker.DotNet.Models;
using SwarmOrleans.Agent.Docker;
using SwarmOrleans.Agent.Volumes;

namespace SwarmOrleans.Agent.Backups;

/// <summary>Runs containers that have no network and belong to no task, one at a time for each key.</summary>
/// <param name="client">The engine.</param>
/// <param name="owner">Tells this agent's containers from those of others on the same engine.</param>
/// <param name="purpose">Is in their names and labels.</param>
internal sealed class IsolatedContainers(DockerClient client, string owner, string purpose = "upgrade")
{
    private Task _cleanUp = Task.CompletedTask;

    private string OwnerLabel => $"swarmorleans.{purpose}";

    private string KeyLabel => $"{OwnerLabel}.key";

    /// <summary>Begins to remove what an earlier agent has left.</summary>
    public void CleanUp() => _cleanUp = RemoveLabelledAsync($"{OwnerLabel}={owner}");

    public async Task RemoveAsync(string key)
    {
        await _cleanUp.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await RemoveLabelledAsync($"{KeyLabel}={key}");
    }

    /// <summary>Starts a container, and removes it after the work. If it exits, the error quotes its log.</summary>
    public async Task RunAsync(
        string key,
        string title,
        CreateContainerParameters parameters,
        Func<IsolatedContainer, Task> work,
        CancellationToken cancellationToken)
    {
        parameters.Name = $"swarmorleans-{purpose}-{key}";
        parameters.Labels = new Dictionary<string, string> { [OwnerLabel] = owner, [KeyLabel] = key };
        parameters.Healthcheck = new HealthcheckConfig { Test = ["NONE"] };
        parameters.HostConfig!.NetworkMode = "none";
        parameters.HostConfig.LogConfig = new LogConfig { Type = "local" };
        await RemoveAsync(key);

        // The engine would complete a cancelled request after the clean-up.
        var created = await client.Containers.CreateContainerAsync(parameters, CancellationToken.None);
        var container = new IsolatedContainer(client, created.ID);
        try
        {
            await container.StartAsync();
            await work(container);
        }
        catch (Exception e) when (e is DockerApiException || BackupException.IsExpected(e))
        {
            if (await container.FindExitAsync(cancellationToken) is { } exit)
            {
                throw new BackupException($"{title} {exit}");
            }

            throw;
        }
        finally
        {
            await RemoveAsync(key);
        }
    }

    private Task RemoveLabelledAsync(string label)
    {
        return Errors.TranslateAsync(RemoveAllAsync, isRepeated: true);

        async Task RemoveAllAsync()
        {
            var all = new ContainersListParameters { All = true, Filters = EngineNetworkCalls.Filter("label", label) };
            foreach (var container in await client.Containers.ListContainersAsync(all, CancellationToken.None))
            {
                // A server that is killed empties its unlogged tables.
                await new IsolatedContainer(client, container.ID).StopAsync();
                var removal = new ContainerRemoveParameters { Force = true, RemoveVolumes = true };
                await client.Containers.RemoveContainerAsync(container.ID, removal, CancellationToken.None);
            }
        }
    }
}

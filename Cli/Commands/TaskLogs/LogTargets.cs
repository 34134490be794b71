using Grpc.Core;
using SwarmOrleans.Cli.Objects;
using SwarmOrleans.Cli.Platform;
using SwarmOrleans.Cli.Projects;
using SwarmOrleans.Compose.Projects;
using SwarmOrleans.Contracts;
using ControlClient = SwarmOrleans.Contracts.Control.ControlClient;

namespace SwarmOrleans.Cli.Commands.TaskLogs;

/// <summary>Selects the logs that names stand for. With a time range, those may be of what no longer exists.</summary>
internal sealed class LogTargets(CallInvoker manager, SubscribeLogsRequest request)
{
    private readonly ControlClient _client = new(manager);
    private readonly List<(string Error, Func<LogContext, bool> Matches)> _unknown = [];

    public async Task AddServicesAsync(string[] names, CancellationToken cancellationToken)
    {
        foreach (var name in names)
        {
            if (await TaskNames.FindAsync(_client, name, cancellationToken) is { } task)
            {
                request.Selector.TaskIds.Add(task.Id);
                continue;
            }

            var service = request.Saved is null
                ? await ShortNames.ServiceAsync(_client, name, cancellationToken)
                : await ShortNames.InHistoryAsync(manager, name, cancellationToken);
            if (service is not null)
            {
                request.Selector.ServiceIds.Add(service.Id);
                continue;
            }

            AddRemoved(name, $"service {name} not found");
        }
    }

    public async Task AddTasksAsync(string[] names, CancellationToken cancellationToken)
    {
        foreach (var name in names)
        {
            var task = await FindAsync(Lookup.TaskAsync(_client, name, cancellationToken));
            request.Selector.TaskIds.Add(task?.Id ?? name);
            if (task is null)
            {
                _unknown.Add(($"task {name} not found", of => of.TaskId.StartsWith(name, StringComparison.Ordinal)));
            }
        }
    }

    public async Task AddProjectAsync(
        string project, ServiceKeys finder, string[] words, CancellationToken cancellationToken)
    {
        var keys = new List<string>();
        foreach (var word in words)
        {
            var found = await finder.FindAsync(word, cancellationToken);
            if (found.Replica is null)
            {
                keys.Add(found.Key);
            }
            else
            {
                await AddTasksAsync([word], cancellationToken);
            }
        }

        if (keys.Count > 0 || words.Length == 0)
        {
            await AddKeysAsync(project, [.. keys], cancellationToken);
        }
    }

    private async Task AddKeysAsync(string project, string[] keys, CancellationToken cancellationToken)
    {
        var services = request.Saved is null
            ? await StackServices.NamedAsync(_client, project, keys, cancellationToken)
            : await StackServices.ListAsync(_client, project, leaving: false, cancellationToken);
        if (keys.Length == 0)
        {
            request.Selector.ServiceIds.AddRange(services.Select(service => service.Id));
            request.Saved?.Stacks.Add(project);
            if (services.Count == 0)
            {
                _unknown.Add(($"project {project} is not deployed", _ => true));
            }
        }

        foreach (var key in keys.Distinct())
        {
            var name = ProjectNames.Service(project, key);
            if (services.FirstOrDefault(service => service.Spec.Annotations.Name == name) is { } found)
            {
                request.Selector.ServiceIds.Add(found.Id);
                continue;
            }

            AddRemoved(name, $"project {project} has no service {key}");
        }
    }

    public void Observe(LogContext line) => _unknown.RemoveAll(target => target.Matches(line));

    /// <summary>Whether anything that exists is selected.</summary>
    public bool CanBeFollowed => request.Selector.ServiceIds.Count > 0 || _unknown.Count == 0;

    /// <exception cref="CommandException">A name has matched neither an object nor a line.</exception>
    public void RequireFound()
    {
        if (_unknown is [var first, ..])
        {
            throw new CommandException($"{first.Error}; no saved lines of it could be read for this time range");
        }
    }

    private async Task<T?> FindAsync<T>(Task<T> lookup)
        where T : class => request.Saved is null ? await lookup : await Lookup.OrNullAsync(lookup);

    private void AddRemoved(string name, string error)
    {
        request.Saved.ServiceNames.Add(name);
        _unknown.Add((error, line => line.TaskName.StartsWith($"{name}.", StringComparison.Ordinal)));
    }
}

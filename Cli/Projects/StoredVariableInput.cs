using System.CommandLine;
using Grpc.Core;
using SwarmOrleans.Cli.Contexts;
using SwarmOrleans.Cli.Platform;
using SwarmOrleans.Compose.Variables;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Cli.Projects;

/// <summary>Fetches the stored variables for a command that reads a stack's files.</summary>
internal sealed class StoredVariableInput(GlobalOptions globals)
{
    private static readonly TimeSpan OptionalTimeout = TimeSpan.FromSeconds(15);

    public Option<string> Priority { get; } = new Option<string>(VariableSources.PriorityFlag)
    {
        Description = "value to use if a variable of the shell differs from the stored one; an error by default",
        Recursive = true,
    }.AcceptOnlyFromAmong("stored", "shell");

    public async Task<VariableSources> AddAsync(
        ParseResult result, string stack, VariableSources local, CancellationToken cancellationToken)
    {
        try
        {
            var client = new VariableControl.VariableControlClient(globals.Connect(result));
            var stored = await client.ListVariablesAsync(new() { Stack = stack }, cancellationToken: cancellationToken);
            return local with
            {
                Stored = stored.Variables.ToDictionary(variable => variable.Name, variable => variable.Value),
                StoredTemplates = stored.Variables.ToDictionary(v => v.Name, v => v.Template),
                StoredVersion = stored.Version,
                Priority = result.GetValue(Priority) is { } word ? Enum.Parse<VariablePriority>(word, true) : null,
            };
        }
        catch (RpcException e) when (e.StatusCode == StatusCode.PermissionDenied)
        {
            // This login cannot change the stack either.
            return local with { StoredError = e.Status.Detail };
        }
    }

    /// <summary>For the commands that also work without a swarm.</summary>
    public async Task<VariableSources> TryAddAsync(
        ParseResult result, string stack, VariableSources local, CancellationToken cancellationToken)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(OptionalTimeout);
        try
        {
            return globals.Manager.IsSelected(result) ? await AddAsync(result, stack, local, limit.Token) : local;
        }
        catch (Exception e) when (e is RpcException or CommandException && !cancellationToken.IsCancellationRequested)
        {
            var error = limit.IsCancellationRequested ? "no manager has answered" : globals.Manager.Describe(e);
            return local with { StoredError = error };
        }
    }
}

using System.Text;
using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Compose.Variables;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.Secrets;

/// <summary>Use cases of the variables that are stored with a stack (VAR-1). No error quotes a value.</summary>
public sealed class StoredVariables(ISwarmStore store, TimeProvider time)
{
    private const int MaxVariables = 1000;
    private const int MaxBytes = 256 << 10;
    private const int MaxNameLength = 255;

    /// <summary>The variables with their values.</summary>
    public async Task<ListVariablesResponse> ListAsync(string stack, CancellationToken cancellationToken)
    {
        var row = (await store.ViewAsync(cancellationToken)).Find<StackVariables>(stack);
        return new() { Variables = { row?.Variables ?? [] }, Version = row?.Meta.Version.Index ?? 0 };
    }

    /// <summary>Sets and removes variables in one transaction.</summary>
    /// <exception cref="UseCaseException">The request is invalid, or exceeds a limit.</exception>
    public async Task<UpdateVariablesResponse> UpdateAsync(
        UpdateVariablesRequest request, CancellationToken cancellationToken)
    {
        Validate(request);
        var response = new UpdateVariablesResponse();
        await store.DecideAsync(await store.ViewAsync(cancellationToken), Decide, cancellationToken);
        return response;

        StoreTransaction Decide(StoreView view)
        {
            response = new UpdateVariablesResponse();
            var stored = view.Find<StackVariables>(request.Stack);
            var next = Apply(stored, request, response);
            RequireWithinLimits(next);
            return stored switch
            {
                null => new StoreTransaction().Create(next),
                _ when next.Variables.Count == 0 => new StoreTransaction().Remove(stored),
                _ when next.Equals(stored) => new StoreTransaction().RequireUnchanged(stored),
                _ => new StoreTransaction().Update(next),
            };
        }
    }

    private static void Validate(UpdateVariablesRequest request)
    {
        if (request.Stack.Length is 0 or > MaxNameLength
            || !request.Stack.All(c => char.IsAsciiLetterOrDigit(c) || c is '-' or '_'))
        {
            throw UseCaseException.Invalid($"stack: must have 1 to {MaxNameLength} letters, digits, - and _");
        }

        if (request.Values.Count + request.RemovedNames.Count == 0)
        {
            throw UseCaseException.Invalid("values or removed_names is required");
        }

        // An invalid name may be a misplaced password.
        if (request.Values.Keys.Concat(request.RemovedNames).Any(n => n.Length > MaxNameLength || !DotEnv.IsName(n)))
        {
            throw UseCaseException.Invalid(
                $"the name of a variable must have 1 to {MaxNameLength} letters, digits, _ . - [ and ]");
        }

        if (request.Templates.Keys.Any(name => !request.Values.ContainsKey(name)))
        {
            throw UseCaseException.Invalid("templates: each needs an entry in values");
        }

        foreach (var (name, value) in request.Values.Concat(request.Templates))
        {
            if (value.Contains('\0', StringComparison.Ordinal))
            {
                throw UseCaseException.Invalid($"variable {name}: the value must not contain a NUL byte");
            }
        }
    }

    // Their values stay as they are, instead of losing a part.
    private static void FreezeUsersOf(
        string name, Dictionary<string, StoredVariable> variables, UpdateVariablesResponse done)
    {
        var templates = new VariableTemplates(variables);
        foreach (var user in variables.Values.Where(variable => templates.RefersTo(variable, name)))
        {
            user.Template = "";
            done.Warnings.Add($"{user.Name} referred to {name}, and keeps its present value");
        }
    }

    private static void RequireWithinLimits(StackVariables row)
    {
        var bytes = row.Variables.Sum(variable => Encoding.UTF8.GetByteCount(variable.Name + variable.Value));
        var templateBytes = row.Variables.Sum(variable => Encoding.UTF8.GetByteCount(variable.Template));
        bytes = Math.Max(bytes, templateBytes);
        if (row.Variables.Count > MaxVariables || bytes > MaxBytes)
        {
            throw UseCaseException.Invalid(
                $"stack {row.Id} would have {row.Variables.Count} variables of {bytes} bytes; "
                + $"the limits are {MaxVariables} and {MaxBytes >> 10} KiB");
        }
    }

    private StackVariables Apply(StackVariables? stored, UpdateVariablesRequest request, UpdateVariablesResponse done)
    {
        var variables = (stored?.Clone().Variables ?? []).ToDictionary(variable => variable.Name);
        foreach (var name in request.RemovedNames.Distinct())
        {
            if (!variables.Remove(name))
            {
                throw UseCaseException.NotFound("variable", name);
            }

            done.RemovedNames.Add(name);
        }

        foreach (var name in done.RemovedNames)
        {
            FreezeUsersOf(name, variables, done);
        }

        foreach (var (name, value) in request.Values)
        {
            var template = request.Templates.GetValueOrDefault(name, "");
            var old = variables.GetValueOrDefault(name) ?? new StoredVariable { Name = name };
            variables[name] = new StoredVariable(old) { Value = value, Template = template };
        }

        var templates = new VariableTemplates(variables);
        var before = (stored?.Variables ?? []).ToDictionary(variable => variable.Name);
        var sorted = variables.Values.OrderBy(variable => variable.Name, StringComparer.Ordinal).ToList();
        foreach (var variable in sorted)
        {
            variable.Value = templates.ValueOf(variable.Name)!;
            var old = before.GetValueOrDefault(variable.Name);
            if (old?.Value != variable.Value || (variable.Template.Length > 0 && old.Template != variable.Template))
            {
                variable.UpdatedAt = Timestamp.FromDateTimeOffset(time.GetUtcNow());
                variable.User = UserCall.UserName;
                var names = old is null ? done.AddedNames : done.ChangedNames;
                names.Add(variable.Name);
            }
        }

        return new StackVariables { Id = request.Stack, Meta = stored?.Meta.Clone(), Variables = { sorted } };
    }
}

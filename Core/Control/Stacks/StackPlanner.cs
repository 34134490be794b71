using Google.Protobuf;
using SwarmOrleans.Compose.Grammars;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Access;
using SwarmOrleans.Control.Admission;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Images;
using SwarmOrleans.Control.Lifecycle;
using SwarmOrleans.Control.Networks;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Control.Proposals;
using SwarmOrleans.Control.Releases;
using SwarmOrleans.Control.Secrets;
using SwarmOrleans.Control.Specs;
using SwarmOrleans.Control.Volumes;
using SwarmOrleans.Orchestration.Assessing;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Store;
using RouteGrammar = SwarmOrleans.Compose.Grammars.Routes;

namespace SwarmOrleans.Control.Stacks;

/// <summary>Decides what a stack changes. Everything is checked here, before anything is written.</summary>
internal sealed class StackPlanner(StackIds ids, DeployStackRequest request)
{
    private readonly List<StackChange> _changes = [];
    private readonly List<IStoreObject> _new = [];
    private readonly List<IStoreObject> _relabelled = [];
    private readonly Dictionary<string, string> _networks = new(StringComparer.Ordinal);
    private readonly Dictionary<string, (string Id, string Name)> _secrets = new(StringComparer.Ordinal);
    private readonly Dictionary<string, (string Id, string Name)> _configs = new(StringComparer.Ordinal);
    private readonly HashSet<string> _recreated = [.. request.RecreatedServices];

    public DateTimeOffset Now { get; init; }

    /// <exception cref="UseCaseException">A spec is invalid, or a name is taken by what does not belong to the stack.</exception>
    public StackPlan Plan(StoreView view)
    {
        if (request.Name.Length == 0)
        {
            throw UseCaseException.Invalid("name: a stack name is required");
        }

        StackEnvironments.RequireSame(view, request);
        foreach (var spec in request.Networks)
        {
            PlanNetwork(view, spec);
        }

        // Compose mounts an empty file like any other.
        var mayBeEmpty = request.Services.Append(request.OneOffService).Any(spec => spec?.Task?.Project is not null);
        foreach (var spec in request.Secrets)
        {
            StackObjects.Check("secret", spec.Annotations, () => PayloadValidator.Validate(spec, mayBeEmpty));
            _secrets[spec.Annotations.Name] = Take(StackPayloads.Find(
                view, request.Name, new Secret { Spec = spec }, StackPayloads.ContentOf, name => new Secret { Id = ids.Of(ObjectKind.Secret, name), Spec = Named(spec, name) }), spec.Annotations, s => s.Spec.Annotations);
        }

        foreach (var spec in request.Configs)
        {
            StackObjects.Check("config", spec.Annotations, () => PayloadValidator.Validate(spec, mayBeEmpty));
            _configs[spec.Annotations.Name] = Take(StackPayloads.Find(
                view, request.Name, new Config { Spec = spec }, StackPayloads.ContentOf, name => new Config { Id = ids.Of(ObjectKind.Config, name), Spec = Named(spec, name) }), spec.Annotations, c => c.Spec.Annotations);
        }

        var services = PlanServices(view);
        var repeated = FreshData.MigrationsToRepeat(view, request, services);
        if (StackRestarts.After(services, repeated, request.RestartLinks) is { Count: > 0 } restarted)
        {
            _recreated.UnionWith(restarted);
            _changes.RemoveAll(c => c.Kind == "service");
            services = PlanServices(view);
        }

        return new StackPlan(_new, _relabelled, services, request.Prune ? PlanRemovals(view) : [], _changes)
        {
            OneOff = request.OneOffService is { } oneOff ? PlanOneOff(view, oneOff) : null,
        };
    }

    // It gets neither the default host name nor the anonymous volumes of the deployed service.
    private PlannedService PlanOneOff(StoreView view, ServiceSpec given)
    {
        var spec = given.Clone();
        Resolve(view, spec);
        var stored = view.FindByName<Service>(spec.Annotations?.Name ?? "");
        if (stored is not null)
        {
            StackObjects.RequireChangeable(request.Name, stored);
        }

        StackObjects.Check("service", spec.Annotations, () =>
        {
            spec = ServiceSettings.Resolve(view, spec, stored?.Spec, keepSettings: true);
            if (stored is not null)
            {
                ImagePins.Apply(view, spec, stored: null);
                StackImages.Keep(stored.Spec, spec);
            }
        });
        return new PlannedService(stored, SpecFacts.WithoutRegistryAuth(spec)!, stored?.Id ?? "");
    }

    private List<PlannedService> PlanServices(StoreView view) => [.. request.Services.Select(s => PlanService(view, s)).OfType<PlannedService>()];

    private void PlanNetwork(StoreView view, NetworkSpec spec)
    {
        StackObjects.Check("network", spec.Annotations, () => NetworkSpecValidator.Validate(spec));
        var name = spec.Annotations.Name;
        var stored = view.FindByName<Network>(name);
        if (stored?.PendingDelete == true)
        {
            throw UseCaseException.Precondition($"network {name} is being removed: its last tasks are stopping");
        }

        // A network from before the cluster's setting still matches its file.
        if (stored is null || stored.IsEncrypted())
        {
            spec = NetworkDefaults.Apply(spec, view.Cluster?.Spec);
        }

        if (stored is null)
        {
            _new.Add(stored = new Network { Id = ids.Of(ObjectKind.Network, name), Spec = spec });
            RecordChange(StackChange.Types.Action.Create, "network", name, stored.Id);
        }
        else
        {
            if (request.Services.Any(service => service.Task?.Project is not null) && request.OneOffService is null)
            {
                FixedSettings.RequireIsolation(stored.Spec, spec);
            }

            RecordChange(StackChange.Types.Action.Keep, "network", name, stored.Id);
            _changes[^1].Reason = FixedSettings.Describe(stored.Spec, spec);
        }

        _networks[name] = stored.Id;
    }

    // Its content stays as long as it lives, and its labels are what the stack says.
    private (string Id, string Name) Take<T>((T Item, bool IsNew) found, Annotations wanted, Func<T, Annotations> annotationsOf)
        where T : class, IStoreObject, IDeepCloneable<T>, new()
    {
        var action = found.IsNew ? StackChange.Types.Action.Create : StackChange.Types.Action.Keep;
        if (found.IsNew)
        {
            _new.Add(found.Item);
        }
        else if (!annotationsOf(found.Item).Labels.Equals(wanted.Labels))
        {
            var next = found.Item.Clone();
            Labels.Replace(annotationsOf(next), wanted);
            _relabelled.Add(next);
            action = StackChange.Types.Action.Update;
        }

        var name = DisplayNames.Of(found.Item);
        RecordChange(action, found.Item.Kind.ToString().ToLowerInvariant(), name, found.Item.Id);
        return (found.Item.Id, name);
    }

    private PlannedService? PlanService(StoreView view, ServiceSpec given)
    {
        var spec = given.Clone();
        Resolve(view, spec);
        var name = spec.Annotations?.Name ?? "";
        var stored = view.FindByName<Service>(name);
        if (stored is null)
        {
            StackObjects.Check("service", spec.Annotations, () => spec = ServiceSettings.Resolve(view, spec, stored: null, keepSettings: true));
            ExplicitStartRules.Complete(view, spec, stored: null, Now);
            var isRenewed = request.RenewedServices.Contains(name);
            var removed = isRenewed ? null : RemovedServices.ReturningAs(view, request.Name, spec);
            ProjectSpecs.Complete(view, spec, stored: null, renewsVolumes: false, removed);
            MigrationMarks.Apply(view, spec, stored: null, request);
            var firstOrder = SafeDefaults.Apply(spec, stored: null, request.UpdateDefaults.GetValueOrDefault(name));
            var created = new PlannedService(null, spec, removed?.Id ?? ids.Of(ObjectKind.Service, name));
            RecordChange(StackChange.Types.Action.Create, "service", name, created.Id, next: spec);
            _changes[^1].Note = firstOrder;
            return created;
        }

        StackObjects.RequireChangeable(request.Name, stored);
        string? keptImage = null;
        StackObjects.Check("service", spec.Annotations, () =>
        {
            spec = ServiceSettings.Resolve(view, spec, stored.Spec, keepSettings: true);

            // A deployment also finds an image that was pushed under the name that the service already has.
            ImagePins.Apply(view, spec, stored: null);
            Keep(stored.Spec, spec);
            keptImage = UnreachableServers.KeepImage(view, stored, spec);
            DeployerSpecs.KeepConfined(stored, spec.Task);
            if (request.Intent != ChangeIntent.Scale)
            {
                ExplicitStartRules.Complete(view, spec, stored, Now);
            }

            var hasNeverCompleted = stored.SkippedRun is { IsDue: true } && SkippedRuns.CountsAsCompleted(stored);
            if (request.OneOffService is null && (hasNeverCompleted || UndoneMigrations.IsDue(view, stored)))
            {
                _recreated.Add(name);
            }

            // For a scheduled job, that would be a manual run.
            spec.Task.ForceUpdate += _recreated.Contains(name) && spec.Schedule is null ? 1u : 0;
            ProjectSpecs.Complete(view, spec, stored, renewsVolumes: request.RenewedServices.Contains(name));
            KeepMountOrder(stored.Spec.Task.Container, spec.Task.Container);
            MigrationMarks.Apply(view, spec, stored, request);
            ServiceChange.Check(stored.Spec, spec);
        });
        var order = SafeDefaults.Apply(spec, stored, request.UpdateDefaults.GetValueOrDefault(name));
        var isSame = stored.Spec.Equals(spec) && stored.SkippedRun is not { RemovesService: true };
        var isForRun = request.OneOffService is not null;
        if (!isSame && isForRun && RolledBackStacks.WouldUndo(view, request.Name, stored, spec))
        {
            RecordChange(StackChange.Types.Action.Keep, "service", name, stored.Id, stored.Spec, stored.Spec);
            _changes[^1].Reason = RolledBackStacks.Reason;
            return null;
        }

        RecordChange(isSame ? StackChange.Types.Action.Keep : StackChange.Types.Action.Update, "service", name, stored.Id, stored.Spec, spec);
        _changes[^1].Reason = FixedSettings.Describe(stored.Spec, spec);
        _changes[^1].Note = keptImage ?? (isSame && stored.HasSafeDefaults ? "" : order);
        return isSame ? null : new PlannedService(stored, spec, stored.Id);
    }

    // Keeps the fields that stack files lack: the force-update counter and registry credentials.
    private static void Keep(ServiceSpec old, ServiceSpec next)
    {
        next.Task.ForceUpdate = old.Task.ForceUpdate;
        StackImages.Keep(old, next);
        if (next.Task.Container is { PullOptions: null } container)
        {
            container.PullOptions = CredentialScope.Inherited(old, container);
        }
    }

    // The engine sorts the mounts by their paths, so another order is no reason to replace a task.
    private static void KeepMountOrder(ContainerSpec? old, ContainerSpec? next)
    {
        if (old is null || next is null || old.Mounts.Count != next.Mounts.Count)
        {
            return;
        }

        if (old.Mounts.ToHashSet().SetEquals(next.Mounts))
        {
            next.Mounts.Clear();
            next.Mounts.AddRange(old.Mounts.Clone());
        }
    }

    private void Resolve(StoreView view, ServiceSpec spec)
    {
        RouteGrammar.RenameSecrets(spec, name => _secrets.TryGetValue(name, out var own) ? own.Name : name);
        foreach (var network in spec.Task?.Networks ?? [])
        {
            network.Target = _networks.TryGetValue(network.Target, out var id) ? id
                : view.FindByName<Network>(network.Target)?.Id ?? throw Missing("network", network.Target);
        }

        if (spec.Task?.RuntimeCase != TaskSpec.RuntimeOneofCase.Container)
        {
            return;
        }

        foreach (var secret in spec.Task.Container.Secrets)
        {
            (secret.SecretId, secret.SecretName) = _secrets.TryGetValue(secret.SecretName, out var own) ? own
                : (view.FindByName<Secret>(secret.SecretName)?.Id ?? throw Missing("secret", secret.SecretName, " FILE"), secret.SecretName);
        }

        foreach (var config in spec.Task.Container.Configs)
        {
            var asked = config.ConfigName;
            (config.ConfigId, config.ConfigName) = _configs.TryGetValue(config.ConfigName, out var own) ? own
                : (view.FindByName<Config>(config.ConfigName)?.Id ?? throw Missing("config", config.ConfigName, " FILE"), config.ConfigName);
            if (config.TargetCase == ConfigReference.TargetOneofCase.Runtime && spec.Task.Container.Privileges?.CredentialSpec is { } credentials && credentials.Config == asked)
            {
                credentials.Config = config.ConfigId;
            }
        }
    }

    private static UseCaseException Missing(string kind, string name, string arguments = "") =>
        new(
            UseCaseError.NotFound,
            $"external {kind} {name} not found; create it with \"swarmctl {kind} create {name}{arguments}\""
            + (kind == "network" ? BridgeAdvice(name) : ""));

    private static string BridgeAdvice(string name) =>
        $". If an engine has a bridge of that name, run \"swarmctl network create --attachable {name}-swarm\" instead, "
        + $"set \"name: {name}-swarm\" on the network, deploy, and attach existing containers with "
        + $"\"docker network connect {name}-swarm CONTAINER\"";

    private List<Service> PlanRemovals(StoreView view)
    {
        var staying = request.Services.Select(s => s.Annotations.Name).Concat(request.RetainedServices).ToHashSet(StringComparer.Ordinal);
        var removed = view.All<Service>().Where(s => !s.PendingDelete && StackLabels.BelongsTo(request.Name, s.Spec.Annotations) && !staying.Contains(s.Spec.Annotations.Name)).ToList();
        removed.ForEach(s => RecordChange(StackChange.Types.Action.Remove, "service", s.Spec.Annotations.Name, s.Id, s.Spec));
        return removed;
    }

    private void RecordChange(StackChange.Types.Action action, string kind, string name, string id, ServiceSpec? old = null, ServiceSpec? next = null) =>
        _changes.Add(new StackChange { Action = action, Kind = kind, Name = name, Id = id, OldSpec = SpecFacts.WithoutRegistryAuth(old), NewSpec = SpecFacts.WithoutRegistryAuth(next) });

    private static SecretSpec Named(SecretSpec spec, string name)
    {
        var named = spec.Clone();
        named.Annotations.Name = name;
        return named;
    }

    private static ConfigSpec Named(ConfigSpec spec, string name)
    {
        var named = spec.Clone();
        named.Annotations.Name = name;
        return named;
    }
}

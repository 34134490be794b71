using SwarmOrleans.Compose.Grammars;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Access;
using SwarmOrleans.Control.Backups;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Images;
using SwarmOrleans.Control.Lifecycle;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Control.Releases;
using SwarmOrleans.Control.Routes;
using SwarmOrleans.Control.Specs;
using SwarmOrleans.Control.Volumes;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.Admission;

/// <summary>Turns the spec that any front end sent into the spec to store: applies setting labels, validates, and checks the managers' capabilities.</summary>
internal static class ServiceSettings
{
    public static readonly string[] Keys =
    [
        .. SettingTable.All.SelectMany(s => s.Labels).Select(l => l.Key),
        DockerSocketMount.Label,
        AttachmentRules.Label, ManualSteps.Label,

        RequestVerdicts.Label,
        RequestVerdicts.PageLabel,
        RequestVerdicts.StandbyLabel,
        .. BackupNames.Labels,
        .. AppHostLabels.Keys,
    ];

    /// <summary>Returns the spec to store. The arguments are not modified.</summary>
    /// <param name="view">The cluster state.</param>
    /// <param name="requested">The client's spec.</param>
    /// <param name="stored">The current spec; null for a new service.</param>
    /// <param name="keepSettings">True for stack files and the Docker API, which have only the labels: an unset field does not mean "clear it".</param>
    /// <exception cref="UseCaseException">A label or field is invalid, or a manager does not support a setting.</exception>
    public static ServiceSpec Resolve(StoreView view, ServiceSpec? requested, ServiceSpec? stored, bool keepSettings)
    {
        var spec = requested?.Clone();
        if (spec is { Annotations: not null, Task: not null })
        {
            RefuseUnknownLabels(spec, stored);
            AppHostLabels.ApplyDefaultBackup(spec, stored);
            spec.Update?.Defaults = null;
            spec.Rollback?.Defaults = null;
            ApplyLabels(spec, stored, keepSettings);
            SettingValues.RemoveEmpty(spec);
            ImagePins.Apply(view, spec, stored);
            CredentialScope.DropForeign(stored, spec.Task.Container);
            DeployerSpecs.Confine(UserCall.Deployer, spec.Task);
            if (spec.Schedule is not null)
            {
                // With the usual default, one failing run would restart forever.
                spec.Task.Restart ??= new RestartPolicy { Condition = RestartPolicy.Types.RestartCondition.None };
            }
        }

        ServiceSpecValidator.Validate(spec);
        if (spec!.Task?.Container is { } container)
        {
            container.SwarmSocket = DockerSocketAccess.Decide(spec, stored);
        }

        RouteSettings.Resolve(view, spec, stored);
        if (spec.Autoscale is not null)
        {
            spec.Replicated.Replicas = AutoscaleValidator.Replicas(spec, stored, keepCount: keepSettings);
        }

        ManualSteps.Validate(spec);
        RestartSettings.Validate(spec);
        BackupLabels.Validate(spec);
        WalSources.Validate(spec);
        AppHostLabels.Validate(spec);
        RequestDecisions.ValidateLabels(spec);
        ProjectSpecs.Derive(spec, stored, isDeployer: UserCall.Deployer is not null);
        return spec;
    }

    // Earlier releases stored any label, and those services must stay updatable.
    private static void RefuseUnknownLabels(ServiceSpec spec, ServiceSpec? stored)
    {
        var keys = spec.Annotations.Labels.Keys.Where(key => !RouteOptionSyntax.IsHeaderLabel(key));
        var unknown = keys.FirstOrDefault(key =>
            key.StartsWith(SettingLabels.Prefix, StringComparison.Ordinal)
            && !Keys.Contains(key)
            && stored?.Annotations.Labels.ContainsKey(key) != true);
        if (unknown is not null)
        {
            var known = string.Join(", ", Keys.Append($"{RouteOptionSyntax.HeaderLabelPrefix}NAME"));
            throw UseCaseException.Invalid($"label {unknown}: unknown setting; use one of {known}");
        }
    }

    private static void ApplyLabels(ServiceSpec spec, ServiceSpec? stored, bool keepSettings)
    {
        try
        {
            foreach (var setting in SettingTable.All)
            {
                Apply(setting, spec, stored, keepSettings);
            }
        }
        catch (InvalidValueException e)
        {
            throw UseCaseException.Invalid($"label {e.Message}");
        }
    }

    // Whichever of label and field the request changes wins.
    private static void Apply(ServiceSetting setting, ServiceSpec spec, ServiceSpec? stored, bool keepSettings)
    {
        var (value, storedValue) = (setting.Get(spec), stored is null ? null : setting.Get(stored));
        var labels = setting.Labels.Where(l => l.ValueIn(spec) is not null).ToList();
        var labelsDecide = keepSettings || setting.Labels.Any(l => l.ValueIn(spec) != l.ValueIn(stored));
        if (labelsDecide && (value is null || value.Equals(storedValue)))
        {
            // A value that came from a label goes with that label; one that came from a flag stays, unless the file has a key for it.
            var wasLabelled = setting.Labels.Any(l => l.ValueIn(stored) is not null);
            var initial = keepSettings && SettingRows.WithComposeKey.Contains(setting) ? value : wasLabelled ? null : keepSettings ? storedValue : value;
            if (!Equals(initial, value))
            {
                setting.Set(spec, initial);
            }

            labels.ForEach(l => l.ApplyTo(spec));
        }
        else if (!Equals(value, storedValue))
        {
            labels.ForEach(l => RemoveIfOverridden(setting, l, spec, stored));
        }
    }

    // Left in place, the label would undo the change at the next update through the Docker API.
    private static void RemoveIfOverridden(ServiceSetting setting, SettingLabel label, ServiceSpec spec, ServiceSpec? stored)
    {
        var labelled = spec.Clone();
        label.ApplyTo(labelled);
        if (Equals(setting.Get(labelled), setting.Get(spec)))
        {
            return;
        }

        if (label.ValueIn(spec) != label.ValueIn(stored))
        {
            throw UseCaseException.Invalid($"label {label.Key}: conflicts with a flag or field for the same setting; specify only one of them");
        }

        spec.Annotations.Labels.Remove(label.Key);
    }
}

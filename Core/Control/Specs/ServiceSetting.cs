using SwarmOrleans.Contracts;

namespace SwarmOrleans.Control.Specs;

/// <summary>A spec field that Docker's formats lack, with the labels that set it.</summary>
/// <param name="Get">Reads the field; null when it is unset.</param>
/// <param name="Set">Writes a value that <paramref name="Get"/> returned; null clears a field that is set.</param>
/// <param name="Labels">The labels, in the order in which they apply.</param>
internal sealed record ServiceSetting(Func<ServiceSpec, object?> Get, Action<ServiceSpec, object?> Set, params SettingLabel[] Labels);

/// <summary>A label that sets a spec field.</summary>
/// <param name="Name">The key without its prefix.</param>
/// <param name="Apply">Takes the spec, the key for error messages, and the value to parse.</param>
internal sealed record SettingLabel(string Name, Action<ServiceSpec, string, string> Apply)
{
    public string Key { get; } = SettingLabels.Prefix + Name;

    public string? ValueIn(ServiceSpec? spec) => spec?.Annotations?.Labels.GetValueOrDefault(Key);

    public void ApplyTo(ServiceSpec spec) => Apply(spec, Key, ValueIn(spec)!);
}

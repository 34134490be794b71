using SwarmOrleans.Contracts;

namespace SwarmOrleans.Compose.Grammars;

/// <summary>Values that a flag and its label share.</summary>
internal static class SettingValues
{
    public static bool IsHostNamespace(string field, string text) => text switch
    {
        "host" => true,
        "private" or "" => false,
        _ => throw new InvalidValueException(field, text, "must be host or private"),
    };

    public static JobSchedule.Types.Overlap Overlap(string field, string text) => text switch
    {
        "skip" => JobSchedule.Types.Overlap.Skip,
        "queue" => JobSchedule.Types.Overlap.Queue,
        "replace" => JobSchedule.Types.Overlap.Replace,
        _ => throw new InvalidValueException(field, text, "must be skip, queue or replace"),
    };

    public static uint HistoryLimit(string field, string text) =>
        Quantities.Whole(field, text) is > 0 and var limit ? (uint)Math.Min(limit, uint.MaxValue) : throw new InvalidValueException(field, text, "must be at least 1");

    public static ulong MinReplicas(string field, string text) =>
        Quantities.Whole(field, text) is > 0 and var replicas ? replicas : throw new InvalidValueException(field, text, "must be at least 1");

    /// <summary>Unsets the messages whose settings are all off: their presence alone needs a capability.</summary>
    public static void RemoveEmpty(ServiceSpec spec)
    {
        if (spec.Task.Container?.HostAccess?.CalculateSize() == 0)
        {
            spec.Task.Container.HostAccess = null;
        }

        if (spec.Autoscale?.CalculateSize() == 0)
        {
            spec.Autoscale = null;
        }

        if (spec.Update?.Canary?.CalculateSize() == 0)
        {
            spec.Update.Canary = null;
        }

        if (spec.Schedule?.CalculateSize() == 0)
        {
            spec.Schedule = null;
        }
    }
}

using System.Text.Json.Nodes;

namespace SwarmOrleans.EngineApi.Engines;

/// <summary>Adds API 1.52's sums to an older engine's <c>/system/df</c>. A newer client would show zeros.</summary>
internal static class DiskUsageSummaries
{
    public static string AddTo(string json, bool withItems)
    {
        var usage = JsonNode.Parse(json)!.AsObject();
        Add("Images", "ImageUsage", image => Number(image["Containers"]) > 0, OwnSizeOf);
        Add("Containers", "ContainerUsage", IsUp, container => Number(container["SizeRw"]));
        Add("Volumes", "VolumeUsage", volume => DataOf(volume, "RefCount") > 0, volume => DataOf(volume, "Size"));
        Add("BuildCache", "BuildCacheUsage", record => (bool?)record["InUse"] == true, UnsharedSizeOf);
        usage["ImageUsage"]?["TotalSize"] = Number(usage["LayersSize"]);
        return usage.ToJsonString();

        void Add(string list, string summary, Func<JsonNode, bool> isActive, Func<JsonNode, long> sizeOf)
        {
            if (usage[list] is not JsonArray items)
            {
                return;
            }

            usage[summary] = new JsonObject
            {
                ["TotalCount"] = items.Count,
                ["ActiveCount"] = items.Count(item => isActive(item!)),
                ["TotalSize"] = items.Sum(item => sizeOf(item!)),
                ["Reclaimable"] = items.Sum(item => isActive(item!) ? 0 : sizeOf(item!)),
                ["Items"] = withItems ? items.DeepClone() : null,
            };
        }
    }

    // The engine writes -1 for what it has not measured.
    private static long Number(JsonNode? value) => Math.Max(0, (long?)value ?? 0);

    private static long OwnSizeOf(JsonNode image) => Number(image["Size"]) - Number(image["SharedSize"]);

    private static long DataOf(JsonNode volume, string field) => Number(volume["UsageData"]?[field]);

    private static long UnsharedSizeOf(JsonNode record) => (bool?)record["Shared"] == true ? 0 : Number(record["Size"]);

    private static bool IsUp(JsonNode container) => $"{container["State"]}" is "running" or "paused" or "restarting";
}

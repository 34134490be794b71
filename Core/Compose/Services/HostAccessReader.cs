using SwarmOrleans.Compose.Grammars;
using SwarmOrleans.Compose.Stacks;
using SwarmOrleans.Compose.Yaml;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Compose.Services;

/// <summary>Reads <c>privileged</c>, <c>pid</c>, <c>ipc</c>, <c>devices</c> and GPU requests.</summary>
internal static class HostAccessReader
{
    /// <returns>Null for a service that needs no host access.</returns>
    public static HostAccess? Read(MapReader service)
    {
        var reserved = service.Map("deploy")?.Map("resources")?.Map("reservations")?.List("devices") ?? [];
        var access = new HostAccess
        {
            Privileged = service.Flag("privileged") ?? false,
            HostPid = IsHost(service, "pid"),
            HostIpc = IsHost(service, "ipc"),
            Devices = { service.List("devices").Select(d => service.ParseOf("devices", d is StackMap ? d.NewText(ShortForm(service.MapOf("devices", d))) : d, Devices.Parse)) },
            Gpus = { service.List("gpus", orOne: true).Concat(reserved).Select(g => ReadGpus(service.MapOf("gpus", g as StackMap ?? g.NewMap(("count", g))))) },
        };
        return access.CalculateSize() > 0 ? access : null;
    }

    private static bool IsHost(MapReader service, string key)
    {
        if (service.Text(key) is not (null or "" or "host" or "private" or "shareable"))
        {
            service.Unsupported(key);
        }

        return service.Text(key) == "host";
    }

    private static string ShortForm(MapReader device)
    {
        var text = $"{device.Text("source")}:{device.Text("target") ?? device.Text("source")}:{device.Text("permissions") ?? "rwm"}";
        device.End();
        return text;
    }

    private static GpuRequest ReadGpus(MapReader map)
    {
        var request = new GpuRequest
        {
            Driver = map.Text("driver") ?? "",
            DeviceIds = { map.Texts("device_ids") },
            Capabilities = { map.Texts("capabilities").Where(c => c != "gpu") },
        };
        request.Count = map.Text("count") is not (null or "-1") ? map.Parse("count", Gpus.Count) : request.DeviceIds.Count == 0 ? Gpus.All : 0;
        foreach (var (name, text) in map.Pairs("options"))
        {
            request.Options[name] = text ?? "";
        }

        map.End();
        return request;
    }
}

using SwarmOrleans.Contracts;
using SwarmOrleans.EngineApi.Json;
using SwarmOrleans.EngineApi.Membership;

namespace SwarmOrleans.EngineApi.Shapes;

/// <summary>Requests to initialize, join and unlock a swarm.</summary>
internal static class MembershipShapes
{
    public static JsonShape<SwarmCreation> Creation { get; } = new JsonShape<SwarmCreation>()
        .Text("ListenAddr", c => c.ListenAddress, (c, v) => c.ListenAddress = v)
        .Text("AdvertiseAddr", c => c.AdvertiseAddress, (c, v) => c.AdvertiseAddress = v)
        .Text("DataPathAddr", c => c.DataPathAddress, (c, v) => c.DataPathAddress = v)
        .Flag("ForceNewCluster", c => c.ForceNewCluster, (c, v) => c.ForceNewCluster = v)
        .Object("Spec", SwarmShapes.Spec, c => c.Spec, (c, v) => c.Spec = v, () => new SwarmCreation().Spec)
        .Flag("AutoLockManagers", c => c.Autolock, (c, v) => c.Autolock = v)
        .Word("Availability", NodeShapes.Availabilities, c => c.Availability, (c, v) => c.Availability = v)
        .Strings("DefaultAddrPool", c => c.AddressPools)
        .Unsigned("SubnetSize", c => c.SubnetSize, (c, v) => c.SubnetSize = Small(v))
        .Unsigned("DataPathPort", c => c.DataPathPort, (c, v) => c.DataPathPort = Small(v));

    public static JsonShape<SwarmEntry> Entry { get; } = new JsonShape<SwarmEntry>()
        .Text("ListenAddr", e => e.ListenAddress, (e, v) => e.ListenAddress = v)
        .Text("AdvertiseAddr", e => e.AdvertiseAddress, (e, v) => e.AdvertiseAddress = v)
        .Text("DataPathAddr", e => e.DataPathAddress, (e, v) => e.DataPathAddress = v)
        .Strings("RemoteAddrs", e => e.Managers)
        .Text("JoinToken", e => e.Token, (e, v) => e.Token = v)
        .Word("Availability", NodeShapes.Availabilities, e => e.Availability, (e, v) => e.Availability = v);

    public static JsonShape<UnlockRequest> Key { get; } = new JsonShape<UnlockRequest>()
        .Text("UnlockKey", u => u.UnlockKey, (u, v) => u.UnlockKey = v);

    private static uint Small(ulong value) => (uint)Math.Min(value, uint.MaxValue);

    private static JsonShape<T> Strings<T>(this JsonShape<T> shape, string name, Func<T, IList<string>> list)
        where T : class => shape.Add(name, write: null, (json, value, _) =>
        {
            foreach (var text in JsonValues.Items(json, JsonValues.Text))
            {
                list(value).Add(text);
            }
        });
}

using SwarmOrleans.Contracts;
using SwarmOrleans.EngineApi.Json;
using SwarmOrleans.EngineApi.Membership;

namespace SwarmOrleans.EngineApi.Mappings;

/// <summary>Requests to initialize, join and unlock a swarm.</summary>
internal static class MembershipMappings
{
    public static JsonMapping<SwarmCreation> Creation { get; } = new JsonMapping<SwarmCreation>()
        .Text("ListenAddr", c => c.ListenAddress, (c, v) => c.ListenAddress = v)
        .Text("AdvertiseAddr", c => c.AdvertiseAddress, (c, v) => c.AdvertiseAddress = v)
        .Text("DataPathAddr", c => c.DataPathAddress, (c, v) => c.DataPathAddress = v)
        .Flag("ForceNewCluster", c => c.ForceNewCluster, (c, v) => c.ForceNewCluster = v)
        .Object("Spec", SwarmMappings.Spec, c => c.Spec, (c, v) => c.Spec = v, () => new SwarmCreation().Spec)
        .Flag("AutoLockManagers", c => c.Autolock, (c, v) => c.Autolock = v)
        .Word("Availability", NodeMappings.Availabilities, c => c.Availability, (c, v) => c.Availability = v)
        .Strings("DefaultAddrPool", c => c.AddressPools)
        .Unsigned("SubnetSize", c => c.SubnetSize, (c, v) => c.SubnetSize = Small(v))
        .Unsigned("DataPathPort", c => c.DataPathPort, (c, v) => c.DataPathPort = Small(v));

    public static JsonMapping<SwarmEntry> Entry { get; } = new JsonMapping<SwarmEntry>()
        .Text("ListenAddr", e => e.ListenAddress, (e, v) => e.ListenAddress = v)
        .Text("AdvertiseAddr", e => e.AdvertiseAddress, (e, v) => e.AdvertiseAddress = v)
        .Text("DataPathAddr", e => e.DataPathAddress, (e, v) => e.DataPathAddress = v)
        .Strings("RemoteAddrs", e => e.Managers)
        .Text("JoinToken", e => e.Token, (e, v) => e.Token = v)
        .Word("Availability", NodeMappings.Availabilities, e => e.Availability, (e, v) => e.Availability = v);

    public static JsonMapping<UnlockRequest> Key { get; } = new JsonMapping<UnlockRequest>()
        .Text("UnlockKey", u => u.UnlockKey, (u, v) => u.UnlockKey = v);

    private static uint Small(ulong value) => (uint)Math.Min(value, uint.MaxValue);

    private static JsonMapping<T> Strings<T>(this JsonMapping<T> mapping, string name, Func<T, IList<string>> list)
        where T : class => mapping.Add(name, write: null, (json, value, _) =>
        {
            foreach (var text in JsonValues.Items(json, JsonValues.Text))
            {
                list(value).Add(text);
            }
        });
}

using System.Net;
using System.Text.Json;
using System.Text.Json.Serialization;
using SwarmOrleans.Contracts;
using SwarmOrleans.EngineApi.Membership;
using SwarmOrleans.Security;

namespace SwarmOrleans.Daemon.Standby;

/// <summary>Persists the addresses that a standby node got from <c>docker swarm init</c> or <c>join</c>, and keeps them current.</summary>
internal sealed partial class StandbyFile(string stateDirectory)
{
    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    private readonly string _path = Path.Combine(stateDirectory, "standby.json");

    // A manager's address is its Raft identity, so it never changes by itself.
    private bool IsManager => Directory.Exists(StateDirectory.RaftDirectoryOf(stateDirectory));

    /// <summary>Combines swarmd's flags with the stored addresses; null while the node is in no swarm.</summary>
    /// <exception cref="InvalidDataException">The file is corrupt.</exception>
    public NodeOptions? Load(NodeOptions flags)
    {
        if (!File.Exists(_path))
        {
            return null;
        }

        var entry = Read();
        var (listen, advertise) = (IPEndPoint.Parse(entry.Listen), IPEndPoint.Parse(entry.Advertise));
        var flagsApply = !IsManager || !AdvertisedAddress.IsLocal(advertise.Address);
        return Refresh(flags with
        {
            ListenRemoteApi = flagsApply && flags.HasListenFlag && flags.HasAdvertiseFlag ? flags.ListenRemoteApi : listen,
            AdvertiseRemoteApi = flagsApply && flags.HasAdvertiseFlag ? flags.AdvertiseRemoteApi : advertise,
            DataPathAddress = entry.Request is { DataPath.Length: > 0 } request && flags.DataPathAddress.Length == 0
                ? ResolveOr(entry.DataPath, () => AdvertisedAddress.DataPath(request.DataPath))
                : flags.DataPathAddress,
        });
    }

    /// <summary>Detects a worker's address again if the machine has lost it, and stores the result.</summary>
    public NodeOptions Refresh(NodeOptions options)
    {
        var entry = Read();
        if (entry.Request is { } request && !IsManager && !options.HasAdvertiseFlag && !AdvertisedAddress.IsLocal(options.AdvertiseRemoteApi.Address))
        {
            string[] managers = [.. new ManagersFile(StateDirectory.ManagersFileOf(stateDirectory)).Load().Select(m => m.Address)];
            options = ResolveOr(options, () => (request with { DataPath = "" }).ApplyTo(options, managers));
        }

        // Written only on a change: a node must be able to start on a full disk.
        if (EntryOf(options, entry.Request) != entry)
        {
            Save(options, entry.Request);
        }

        return options;
    }

    public void Save(NodeOptions options, AddressRequest? request)
    {
        Directory.CreateDirectory(stateDirectory);
        DurableFile.Replace(
            _path, JsonSerializer.SerializeToUtf8Bytes(EntryOf(options, request), EntryJson.Default.Entry), OwnerOnly);
    }

    public void Delete() => File.Delete(_path);

    private static Entry EntryOf(NodeOptions options, AddressRequest? request) =>
        new(options.ListenRemoteApi.ToString(), options.AdvertiseRemoteApi.ToString(), options.DataPathAddress, request);

    // At boot an interface may have no address yet.
    private static T ResolveOr<T>(T lastKnown, Func<T> resolve)
    {
        try
        {
            return resolve();
        }
        catch (MembershipException)
        {
            return lastKnown;
        }
    }

    private Entry Read()
    {
        try
        {
            return JsonSerializer.Deserialize(File.ReadAllBytes(_path), EntryJson.Default.Entry) is { } entry
                && IPEndPoint.TryParse(entry.Listen, out _) && IPEndPoint.TryParse(entry.Advertise, out _)
                ? entry
                : throw new JsonException("Listen and Advertise must be IP:PORT");
        }
        catch (JsonException e)
        {
            throw new InvalidDataException($"{_path} is corrupt: {e.Message}", e);
        }
    }

    // Earlier releases wrote only Listen and Advertise.
    private sealed record Entry(string Listen, string Advertise, string DataPath = "", AddressRequest? Request = null);

    [JsonSerializable(typeof(Entry))]
    private sealed partial class EntryJson : JsonSerializerContext;
}

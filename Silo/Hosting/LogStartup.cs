using SwarmOrleans.Raft;
using SwarmOrleans.Raft.Transport;
using SwarmOrleans.Silo.Features;
using SwarmOrleans.Silo.Group;
using SwarmOrleans.Silo.Keys;

namespace SwarmOrleans.Silo.Hosting;

/// <summary>
/// Opens or creates this manager's Raft log, attaches the replica to it, and joins the group if the log is new.
/// </summary>
internal static class LogStartup
{
    public static async Task RunAsync(
        IServiceProvider services, GroupJoiner joiner, CancellationToken cancellationToken)
    {
        var options = services.Get<ManagerOptions>();
        var store = services.Replica();
        var peers = services.Get<PeerChannels>();
        var connections = services.Get<PeerConnections>();
        var listener = services.Get<RaftListener>();
        var directory = options.State.RaftDirectory;
        var group = await RaftLog.ReadGroupAsync(directory, cancellationToken);
        var isNew = group is null;
        var place = joiner.FindPlaceAsync(group?.Members ?? [], cancellationToken);
        var own = services.Get<OwnGroup>();
        own.StoredMembers = group?.Members ?? [];
        var isForced = !isNew && (options.ForceNewCluster || own.IsForcing);
        var hasMoved = group?.HasMovedTo(options.AdvertiseRemoteApi.ToString()) == true;
        if (isForced)
        {
            own.BeginForce(services.Ids().NewId());
            options.OnForceStored?.Invoke();
        }
        else if (hasMoved && !group!.IsAlone)
        {
            services.Get<RaftGroup>().HasMoved = true;
            await services.Get<GroupMonitor>().AwaitEvictionAsync(cancellationToken);
        }
        else if (!isNew)
        {
            await services.Get<GroupMonitor>().CheckBeforeStartAsync(cancellationToken);
        }

        var log = await RaftLog.StartAsync(
            new RaftLogOptions
            {
                Directory = directory,
                Address = options.AdvertiseRemoteApi,
                Bootstrap = isNew && options.NewCluster is not null,
                ForceNewGroup = hasMoved || isForced,
                ElectionTimeoutMs = options.ElectionTimeoutMs ?? RaftLogOptions.DefaultElectionTimeoutMs,
                AdaptsTimeouts = options.ElectionTimeoutMs is null,
                IsConnectedFrom = listener.IsConnectedFrom,
                Place = await place,
                Consumer = store,
                Listener = listener,
                Connector = new RaftConnector(
                    options.AdvertiseRemoteApi, to => PeerTls.ClientOptions(options.Security, connections, to))
                {
                    Resolve = member => options.Security.Paths.BeginDial(member.ToString()!),
                },
                Peers = peers.To,
                ObtainKey = services.Get<ManagerKeys>().ObtainAsync,
                LoggerFactory = options.LoggerFactory,
            },
            cancellationToken);
        store.Attach(log);
        var members = new GroupMembers(store, log, peers.AnswersAsync)
        {
            ProbeManager = new CloneProbeClient(peers, options.TimeProvider).ProbeManagerAsync,
        };
        services.Get<RaftGroup>().Attach(log, members);
        if (isNew && options.NewCluster is null)
        {
            await joiner.JoinAsync(store.BootId, log.LearnMembersAsync, cancellationToken);
        }
    }
}

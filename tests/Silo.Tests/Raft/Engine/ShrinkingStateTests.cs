using System.Net;
using Google.Protobuf;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using SwarmOrleans.Contracts;
using SwarmOrleans.Raft.Engine;
using SwarmOrleans.Raft.Journaling;
using SwarmOrleans.Raft.Snapshots;
using SwarmOrleans.Store;
using SwarmOrleans.Testing;

namespace SwarmOrleans.Tests.Silo.Raft.Engine;

public sealed class ShrinkingStateTests
{
    private const int MiB = 1 << 20;
    private const int Secrets = 20;

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Fact]
    public async Task LogOfDeletedData_LeavesMemory_WithoutAnotherWrite()
    {
        await using var source = TestStore.Create(new FakeTimeProvider());
        var entries = await CreateAndRemoveSecretsAsync(source);
        using var directory = new TemporaryDirectory();
        await using var store = new SwarmStore(new() { ManagerId = "a", BootId = "b", Keyring = source.Store.Keyring });
        using var members = new MemberStorage(Path.Combine(directory.Path, "members"));
        var machine = new ReplicaStateMachine(
            store,
            members,
            new SnapshotFiles(directory.Sub("snapshots")),
            _ => Task.CompletedTask,
            (_, _) => Task.CompletedTask,
            new SnapshotSchedule(8 * MiB, new IPEndPoint(IPAddress.Loopback, 1)),
            NullLogger.Instance);
        await using var journal = Journal.Open(directory.Sub("journal"), 0, 0, 0, out _);
        await using var applier = new LogApplier(machine, journal, entries, committedIndex: 8, _ => { });
        await applier.Applied.WaitAsync(8, Stop);
        await machine.Writing;

        // The other secrets are less than twice that snapshot.
        applier.Committed.Advance(entries.LastIndex);
        await applier.Applied.WaitAsync(entries.LastIndex, Stop);
        await machine.Writing;

        Assert.Equal(entries.LastIndex, machine.Snapshot?.Index);
        using var timeout = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        while (entries.Find(Secrets / 2, Secrets / 2, MiB) is not null)
        {
            await Task.Delay(10, timeout.Token);
        }
    }

    private static async Task<EntryWindow> CreateAndRemoveSecretsAsync(TestStore source)
    {
        var data = ByteString.CopyFrom(new byte[MiB]);
        var removal = new StoreTransaction();
        for (var i = 0; i < Secrets; i++)
        {
            var spec = new SecretSpec { Annotations = new() { Name = $"s{i}" }, Data = data };
            await source.CreateAsync(new Secret { Id = $"s{i}", Spec = spec });
            removal.Remove<Secret>($"s{i}");
        }

        (await source.Store.CommitAsync(removal, Stop)).MustBeCommitted();

        var entries = source.Log.Entries.Select((entry, i) => new JournalEntry(i + 1, 0, null, false, entry.Payload));
        return new EntryWindow(0, 0, [.. entries]);
    }
}

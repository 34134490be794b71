using Google.Protobuf;
using SwarmOrleans.Contracts;
using SwarmOrleans.Store.Applying;
using SwarmOrleans.Store.Snapshots;
using SwarmOrleans.Store.Tables;

namespace SwarmOrleans.Store.Backups;

/// <summary>A replica that begins with objects from another store, which keep their versions and times.</summary>
public static class SeededStore
{
    /// <summary>A replica with no log.</summary>
    /// <param name="items">The objects, each with its <c>Meta</c>. They are frozen from now on.</param>
    /// <param name="version">The store's version; no object's is higher.</param>
    /// <param name="keyring">Has the data key that the cluster object names; null for a new one.</param>
    public static SwarmStore Create(IReadOnlyCollection<IStoreObject> items, ulong version, Keyring? keyring = null)
    {
        var draft = TableSet.Empty.Edit();
        foreach (var item in items.Where(i => i is not SwarmTask))
        {
            // Packing takes its argument apart.
            draft.Put(item.Kind, item.Id, default, PackedObject.Holds(item.Kind) ? new StoredObject(PackedObject.Of(ObjectCodec.Parse(item.Kind, item.ToByteString()))) : new StoredObject(item));
            draft.Mark();
        }

        draft.AddTasks([.. items.OfType<SwarmTask>()]);
        keyring ??= Keyring.Generate();
        var store = new SwarmStore(new SwarmStoreOptions { ManagerId = "", BootId = "", Keyring = keyring });
        store.Install(new PreparedSnapshot(new StoreState(version, 1, draft.Freeze(), PersistentMap<OriginState>.Empty), TableSet.Empty, []));
        return store;
    }
}

using System.Text.Json;
using System.Text.Json.Serialization;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Security;

/// <summary>Persists the known manager addresses, for reconnecting after a restart.</summary>
public sealed partial class ManagersFile(string path)
{
    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    /// <summary>The managers in the file, by node id and host:port; none where it is missing or empty.</summary>
    /// <exception cref="InvalidDataException">It is damaged.</exception>
    public IReadOnlyList<(string NodeId, string Address)> Load()
    {
        var content = File.Exists(path) ? File.ReadAllBytes(path) : [];
        if (!content.AsSpan().ContainsAnyExcept((byte)0))
        {
            // After a power failure a file can be there without its content.
            return [];
        }

        try
        {
            var entries = JsonSerializer.Deserialize(content, EntryJson.Default.ListEntry) ?? [];
            return [.. entries.Select(e => (e.NodeId, e.Addr))];
        }
        catch (JsonException e)
        {
            throw new InvalidDataException($"{path} is damaged: {e.Message}", e);
        }
    }

    /// <summary>Replaces what is in the file.</summary>
    /// <returns>False when the disk does not take it: the file is as before.</returns>
    public bool TrySave(IEnumerable<(string NodeId, string Address)> managers)
    {
        var entries = managers.Select(m => new Entry(m.NodeId, m.Address)).OrderBy(e => e.NodeId, StringComparer.Ordinal).ToList();
        try
        {
            DurableFile.Replace(
                path, JsonSerializer.SerializeToUtf8Bytes(entries, EntryJson.Default.ListEntry), OwnerOnly);
            return true;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }

    private sealed record Entry(string NodeId, string Addr);

    [JsonSerializable(typeof(List<Entry>))]
    private sealed partial class EntryJson : JsonSerializerContext;
}

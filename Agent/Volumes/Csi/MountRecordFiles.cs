using System.Text.Json;
using System.Text.Json.Serialization;
using SwarmOrleans.Contracts;
using SwarmOrleans.Csi;

namespace SwarmOrleans.Agent.Volumes;

/// <summary>Keeps each mount record in a JSON file.</summary>
public sealed partial class MountRecordFiles(string workerDirectory) : IMountRecords
{
    private readonly string _directory = Path.Combine(workerDirectory, "cluster-volumes");

    /// <inheritdoc />
    public IReadOnlyList<MountRecord> Load() => Directory.Exists(_directory)
        ? [.. Directory.EnumerateFiles(_directory, "*.json", new EnumerationOptions { AttributesToSkip = FileAttributes.Hidden }).Select(Read)]
        : [];

    /// <inheritdoc />
    public void Save(MountRecord record)
    {
        Directory.CreateDirectory(_directory);
        var content = JsonSerializer.SerializeToUtf8Bytes(record, MountJson.Default.MountRecord);
        DurableFile.Replace(PathOf(record.Id), content, UnixFileMode.UserRead | UnixFileMode.UserWrite);
    }

    /// <inheritdoc />
    public void Delete(string id) => File.Delete(PathOf(id));

    /// <summary>Unmounts the volumes of a node that leaves the swarm. Its tasks must have stopped.</summary>
    /// <exception cref="IOException">A volume may still be mounted.</exception>
    public async Task UnmountAllAsync(TimeProvider time, CancellationToken cancellationToken)
    {
        foreach (var record in Load())
        {
            try
            {
                using var plugins = new CsiPlugins([record.Plugin], time);
                await (await plugins.NodeAsync(record.Plugin.Name, cancellationToken)).UnmountAsync(record, cancellationToken);
                Delete(record.Id);
            }
            catch (CsiException e)
            {
                throw new IOException($"cannot unmount cluster volume {record.Id}: {e.Message}; start the plugin, or unmount the volume and delete {PathOf(record.Id)}", e);
            }
        }
    }

    private static MountRecord Read(string path)
    {
        try
        {
            var record = JsonSerializer.Deserialize(File.ReadAllBytes(path), MountJson.Default.MountRecord);
            return record is { Id: not null, Plugin: not null } ? record : throw new JsonException();
        }
        catch (JsonException e)
        {
            throw new IOException($"{path}: invalid mount record; unmount the volume and delete this file", e);
        }
    }

    private string PathOf(string id) => Path.Combine(_directory, $"{id}.json");

    [JsonSerializable(typeof(MountRecord))]
    private sealed partial class MountJson : JsonSerializerContext;
}

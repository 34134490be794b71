using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using SwarmOrleans.Contracts;
using SwarmOrleans.Daemon.Recovering;

namespace SwarmOrleans.Daemon.Migrating;

/// <summary>A small record in a file that only its owner can read.</summary>
internal static partial class JsonFile
{
    public const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    /// <exception cref="InvalidDataException">The file is damaged.</exception>
    public static T Read<T>(string path)
    {
        try
        {
            return JsonSerializer.Deserialize(File.ReadAllBytes(path), TypeOf<T>())
                ?? throw new JsonException("it is null");
        }
        catch (JsonException e)
        {
            throw new InvalidDataException($"{path} is damaged: {e.Message}", e);
        }
    }

    public static void Write<T>(string path, T value) =>
        DurableFile.Replace(path, JsonSerializer.SerializeToUtf8Bytes(value, TypeOf<T>()), OwnerOnly);

    private static JsonTypeInfo<T> TypeOf<T>() => RecordJson.Default.Options.GetTypeInfo<T>();

    [JsonSourceGenerationOptions(
        UseStringEnumConverter = true, RespectNullableAnnotations = true, RespectRequiredConstructorParameters = true)]
    [JsonSerializable(typeof(JournalEntry))]
    [JsonSerializable(typeof(MigratedNode))]
    [JsonSerializable(typeof(RecoveryMarker))]
    private sealed partial class RecordJson : JsonSerializerContext;
}

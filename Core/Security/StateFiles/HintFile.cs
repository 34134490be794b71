using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Security;

/// <summary>A JSON file that a node can do without: neither damage nor a full disk stops it.</summary>
public static class HintFile
{
    /// <summary>The options for the serializer context of such a file.</summary>
    public static JsonSerializerOptions StrictOptions() => new()
    {
        RespectNullableAnnotations = true,
        RespectRequiredConstructorParameters = true,
        IgnoreReadOnlyProperties = true,
    };

    /// <summary>Null if the file is missing or damaged.</summary>
    public static T? Load<T>(string path, JsonTypeInfo<T> type)
        where T : class
    {
        try
        {
            return File.Exists(path) ? JsonSerializer.Deserialize(File.ReadAllBytes(path), type) : null;
        }
        catch (Exception e) when (e is JsonException or FileNotFoundException)
        {
            return null;
        }
    }

    /// <summary>Writes the file, unless it has that content. False if the disk does not take it.</summary>
    public static bool TrySave<T>(string path, T value, JsonTypeInfo<T> type)
    {
        var content = JsonSerializer.SerializeToUtf8Bytes(value, type);
        try
        {
            if (!File.Exists(path) || !File.ReadAllBytes(path).AsSpan().SequenceEqual(content))
            {
                DurableFile.Replace(path, content, UnixFileMode.UserRead | UnixFileMode.UserWrite);
            }

            return true;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }
}

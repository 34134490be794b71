using System.Text.Json;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Security;

/// <summary>A JSON file that a node can do without: neither damage nor a full disk stops it.</summary>
public static class HintFile
{
    private static readonly JsonSerializerOptions Strict = new()
    {
        RespectNullableAnnotations = true,
        RespectRequiredConstructorParameters = true,
        IgnoreReadOnlyProperties = true,
    };

    /// <summary>Null if the file is missing or damaged.</summary>
    public static T? Load<T>(string path)
        where T : class
    {
        try
        {
            return File.Exists(path) ? JsonSerializer.Deserialize<T>(File.ReadAllBytes(path), Strict) : null;
        }
        catch (Exception e) when (e is JsonException or FileNotFoundException)
        {
            return null;
        }
    }

    /// <summary>Writes the file, unless it has that content. False if the disk does not take it.</summary>
    public static bool TrySave<T>(string path, T value)
    {
        var content = JsonSerializer.SerializeToUtf8Bytes(value, Strict);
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

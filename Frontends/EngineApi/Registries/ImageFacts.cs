using System.Text.Json;

namespace SwarmOrleans.EngineApi.Registries;

/// <summary>An image's digest, media type and platforms.</summary>
/// <param name="MediaType">Of its manifest.</param>
/// <param name="Digest">Of its manifest.</param>
/// <param name="Size">Of its manifest, in bytes.</param>
/// <param name="Platforms">Those that it runs on.</param>
internal sealed record ImageFacts(string MediaType, string Digest, long Size, IReadOnlyList<ImagePlatform> Platforms)
{
    public void Write(Utf8JsonWriter json)
    {
        json.WriteStartObject();
        json.WriteStartObject("Descriptor");
        json.WriteString("mediaType", MediaType);
        json.WriteString("digest", Digest);
        json.WriteNumber("size", Size);
        json.WriteEndObject();
        json.WriteStartArray("Platforms");
        foreach (var platform in Platforms)
        {
            json.WriteStartObject();
            json.WriteString("architecture", platform.Architecture);
            json.WriteString("os", platform.System);
            if (platform.Variant.Length > 0)
            {
                json.WriteString("variant", platform.Variant);
            }

            json.WriteEndObject();
        }

        json.WriteEndArray();
        json.WriteEndObject();
    }
}

/// <summary>An architecture and operating system.</summary>
internal sealed record ImagePlatform(string Architecture, string System, string Variant)
{
    /// <summary>Reads it from a manifest or an image's configuration.</summary>
    public static ImagePlatform Read(JsonElement json)
    {
        return new ImagePlatform(Field("architecture"), Field("os"), Field("variant"));

        string Field(string name) => json.TryGetProperty(name, out var value) ? value.GetString() ?? "" : "";
    }
}

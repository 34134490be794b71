using System.Text.Json;
using Microsoft.AspNetCore.Http;
using SwarmOrleans.EngineApi.Json;

namespace SwarmOrleans.EngineApi.Http;

/// <summary>Reads requests' bodies.</summary>
internal static class Bodies
{
    /// <summary>A config of 1 MB as base64, with room for the rest of its request.</summary>
    public const int Limit = 4 << 20;

    private const int MaxDepth = 64;

    /// <summary>Reads the body into a message; an empty one changes nothing.</summary>
    /// <exception cref="ApiException">It is no JSON, or a member has the wrong type.</exception>
    public static async Task<T> ReadAsync<T>(this HttpContext context, JsonMapping<T> mapping, T into)
        where T : class
    {
        var request = context.Request;
        var type = request.ContentType ?? "";
        if (request.ContentLength is null or > 0 && type.Length > 0 && !type.Split(';')[0].Trim().Equals("application/json", StringComparison.OrdinalIgnoreCase))
        {
            throw ApiException.BadRequest($"unsupported Content-Type header ({type}): must be 'application/json'");
        }

        // Read whole first: an empty body is no error, and only then is it known to be empty.
        using var body = new MemoryStream();
        try
        {
            await request.Body.CopyToAsync(body, context.RequestAborted);
            if (body.Length > 0)
            {
                using var json = JsonDocument.Parse(body.GetBuffer().AsMemory(0, (int)body.Length), new JsonDocumentOptions { MaxDepth = MaxDepth });
                mapping.Read(json.RootElement, into, context.Version());
            }
        }
        catch (JsonException e)
        {
            throw ApiException.BadRequest($"invalid JSON: {(IsCutShort(body.GetBuffer().AsSpan(0, (int)body.Length)) ? "unexpected EOF" : e.Message)}");
        }
        catch (JsonMappingException e)
        {
            throw ApiException.BadRequest($"invalid JSON: {e.Message}");
        }

        return into;
    }

    // Nothing is wrong with it but that it ends too soon.
    private static bool IsCutShort(ReadOnlySpan<byte> body)
    {
        var json = new Utf8JsonReader(body, isFinalBlock: false, new JsonReaderState(new JsonReaderOptions { MaxDepth = MaxDepth }));
        try
        {
            while (json.Read())
            {
                // All that is there.
            }

            return true;
        }
        catch (JsonException)
        {
            return false;
        }
    }
}

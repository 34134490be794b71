using Microsoft.AspNetCore.Http;

namespace SwarmOrleans.EngineApi.Http;

/// <summary>An HTTP error status and its message.</summary>
internal sealed class ApiException(int status, string message) : Exception(message)
{
    public int Status => status;

    /// <summary>The caller lacks a valid credential or a permission.</summary>
    public bool IsDenial { get; init; }

    public static ApiException BadRequest(string message) => new(StatusCodes.Status400BadRequest, message);

    public static ApiException NotFound(string message) => new(StatusCodes.Status404NotFound, message);

    public static ApiException Unavailable(string message) => new(StatusCodes.Status503ServiceUnavailable, message);
}

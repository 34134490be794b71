using System.Net;

namespace SwarmOrleans.Proxy;

/// <summary>One request that has ended. Its texts are the client's: one character for each byte.</summary>
/// <param name="Time">When it ended.</param>
/// <param name="Client">The client's address, behind any trusted proxies.</param>
/// <param name="Method">The HTTP method.</param>
/// <param name="Host">The requested host, without its port.</param>
/// <param name="Target">The raw request target, with its query.</param>
/// <param name="Status">The response's status; 499 if the client left before it.</param>
/// <param name="Duration">The time until the end of the response.</param>
/// <param name="Route">Null if no route matches.</param>
/// <param name="TaskId">The last task that was tried; null if there is none.</param>
/// <param name="RequestId">Shown as 16 hexadecimal digits.</param>
/// <param name="Cause">Why the proxy refused the request, or could not forward it whole; otherwise null.</param>
internal readonly record struct AccessEntry(
    DateTimeOffset Time,
    IPAddress Client,
    string Method,
    string Host,
    string Target,
    int Status,
    TimeSpan Duration,
    Route? Route,
    string? TaskId,
    ulong RequestId,
    string? Cause);

using System.Globalization;
using System.Security.Cryptography;
using System.Text;

namespace SwarmOrleans.Tests.Unit.HttpRoutes;

/// <summary>
/// The same seeded requests go through nginx and the proxy to one raw backend. Each exception here is a row of
/// "Differences from nginx" in docs/reference/routes/route-traffic.md. NGINX_REQUESTS sets their number.
/// </summary>
public sealed class NginxComparisonTests : WireWorld
{
    private static readonly string[] Framing = ["connection", "content-length", "transfer-encoding"];

    private static int Count =>
        int.Parse(Environment.GetEnvironmentVariable("NGINX_REQUESTS") ?? "150", CultureInfo.InvariantCulture);

    [Fact]
    public async Task BackendAndClient_SeeTheSame()
    {
        var backend = Serve(new WireBackend(BackendScripts.ServeAsync));
        using var nginx = new Nginx();
        await nginx.StartAsync(backend.Port, Stop);
        var differences = new List<string>();
        for (var seed = 0; seed < Count; seed++)
        {
            var request = new SeededRequest(new Random(seed));
            var theirs = await request.SendAsync(nginx.HttpPort, nginx.HttpsPort, $"nginx{seed}");
            var ours = await request.SendAsync(HttpPort, HttpsPort, $"proxy{seed}");
            var fromNginx = backend.Requests.Where(r => r["x-case"] == $"nginx{seed}").ToList();
            var fromProxy = backend.Requests.Where(r => r["x-case"] == $"proxy{seed}").ToList();
            backend.Requests.Clear();
            var expected = Received(request, fromNginx).Concat(Seen(request, theirs)).ToList();
            var actual = Received(request, fromProxy).Concat(Seen(request, ours)).ToList();
            if (!expected.SequenceEqual(actual) && !IsKnownDifference(request, theirs, ours))
            {
                differences.Add($"seed {seed}: {request}");
                differences.AddRange(expected.Except(actual).Select(line => $"  nginx: {Shortened(line)}"));
                differences.AddRange(actual.Except(expected).Select(line => $"  proxy: {Shortened(line)}"));
            }
        }

        Assert.True(differences.Count == 0, string.Join('\n', differences.Take(100)));
    }

    private static bool IsKnownDifference(SeededRequest request, WireMessage? theirs, WireMessage? ours)
    {
        // nginx can lose an early response when its next write fails.
        var isLostByNginx = request.Script == "early-close" && theirs is { Status: 502 } && ours is { Status: 413 };

        // A reset is the only way to tell an HTTP/1.0 client that a response without a length is incomplete.
        var isReset = request is { Script: "cuts-chunks", Protocol: "HTTP/1.0" } && ours is (null or { Status: 200 });
        return isLostByNginx || isReset;
    }

    private static IEnumerable<string> Received(SeededRequest sent, List<WireMessage> requests)
    {
        // An unanswered GET or HEAD can be repeated once.
        var isRepeatable = sent is { Method: "GET" or "HEAD", Body: "", Script: "fails-silently" };
        yield return $"requests: {(isRepeatable && requests.Count == 2 ? 1 : requests.Count)}";
        foreach (var request in requests.Take(1))
        {
            yield return request.FirstLine;
            yield return $"request body: {Digest(request)}";
            foreach (var (name, value) in Sorted(request))
            {
                var isOurs = name.StartsWith("x-forwarded-", StringComparison.Ordinal)
                    || name is "x-real-ip" or "x-case"
                    || (name == "x-request-id" && value != "mine");
                if (!isOurs && !Framing.Contains(name))
                {
                    yield return $"> {name}: {value}";
                }
            }
        }
    }

    private static IEnumerable<string> Seen(SeededRequest request, WireMessage? response)
    {
        var isCut = request.Script.StartsWith("cuts", StringComparison.Ordinal) && request.Method != "HEAD";
        if (isCut && response is not { IsWhole: true })
        {
            yield return "an incomplete response";
            yield break;
        }

        yield return $"status: {response?.Status}";

        // Each has its own error page.
        if (response is null || request.Script.StartsWith("fails", StringComparison.Ordinal))
        {
            yield break;
        }

        yield return response.FirstLine;
        yield return $"response body: {Digest(response)}";
        foreach (var (name, value) in Sorted(response))
        {
            if (name is not ("connection" or "transfer-encoding"))
            {
                yield return $"< {name}: {value}";
            }
        }
    }

    // The sort is stable, so values of one name keep their order.
    private static IEnumerable<(string Name, string Value)> Sorted(WireMessage message) =>
        message.Headers.OrderBy(header => header.Name, StringComparer.Ordinal);

    private static string Digest(WireMessage message)
    {
        var hash = Convert.ToHexString(SHA256.HashData(Encoding.Latin1.GetBytes(message.Body)), 0, 8);
        return $"{message.Body.Length} bytes, {hash}, {(message.IsWhole ? "whole" : "cut")}";
    }

    private static string Shortened(string line) => line[..Math.Min(line.Length, 120)];
}

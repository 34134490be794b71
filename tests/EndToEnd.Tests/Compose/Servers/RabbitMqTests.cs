using System.Net;
using System.Net.Http.Headers;
using System.Text.Json.Nodes;
using SwarmOrleans.Lab.Engines;
using SwarmOrleans.Lab.Hosts;
using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd;

/// <summary>RabbitMQ keeps its data in its image's volume, in a directory that is named after its host.</summary>
[Trait(Tier.Trait, Tier.Extended)]
[Collection(typeof(Exclusive))]
public sealed class RabbitMqTests : ServerLifeTest
{
    private const string File = """
        services:
          rabbit:
            image: rabbitmq
            restart: unless-stopped
            environment: [RELEASE]
            ports: ["15672:15672"]
            healthcheck: {test: "wget -qO /dev/null http://127.0.0.1:15672/", interval: 3s, retries: 100}
        """;

    [Fact]
    public Task Messages_SurviveACrashARebootAnUpdateAndADrain() => LiveAsync(LabImage.RabbitMq, File, "rabbit");

    protected override async Task WriteAsync(string record)
    {
        await CallAsync(HttpMethod.Put, "queues/%2F/orders", """{"durable": true}""");
        var response = await CallAsync(
            HttpMethod.Post,
            "exchanges/%2F/amq.default/publish",
            $$"""
            {"routing_key": "orders", "payload": "{{record}}", "payload_encoding": "string",
             "properties": {"delivery_mode": 2} }
            """);
        Assert.True((bool)JsonNode.Parse(response!)!["routed"]!);
    }

    protected override async Task<IEnumerable<string>> ReadAsync()
    {
        const string peek = """{"count": 100, "ackmode": "ack_requeue_true", "encoding": "auto"}""";
        var response = await CallAsync(HttpMethod.Post, "queues/%2F/orders/get", peek);
        return JsonNode.Parse(response ?? "[]")!.AsArray().Select(message => (string)message!["payload"]!);
    }

    /// <returns>Null if the queue does not exist.</returns>
    private async Task<string?> CallAsync(HttpMethod method, string path, string body)
    {
        var stop = TestContext.Current.CancellationToken;
        using var client = new HttpClient(Client.CreateHttpHandler()) { Timeout = TimeSpan.FromSeconds(20) };
        using var request = new HttpRequestMessage(method, $"http://{Hosts[0]}:15672/api/{path}");
        request.Headers.Authorization = new AuthenticationHeaderValue("Basic", Convert.ToBase64String("guest:guest"u8));
        request.Content = new StringContent(body, new MediaTypeHeaderValue("application/json"));
        using var response = await client.SendAsync(request, stop);
        if (response.StatusCode == HttpStatusCode.NotFound)
        {
            return null;
        }

        return await response.EnsureSuccessStatusCode().Content.ReadAsStringAsync(stop);
    }
}

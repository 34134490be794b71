using System.Net;
using System.Text.Json.Nodes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Store;

namespace SwarmOrleans.Tests.Unit.DockerApi;

/// <summary>Which services get the swarm's API behind a mounted <c>docker.sock</c>.</summary>
public sealed class DockerSocketAccessTests : DockerApiTest
{
    private Service Stored => World.Store.Current.All<Service>().Single();

    [Theory]
    [InlineData("/var/run/docker.sock", null, true)]
    [InlineData("//run/./docker.sock", null, true)]
    [InlineData("/var/run/docker.sock", "engine", false)]
    [InlineData("/srv/run/docker.sock", "swarm", false)]
    public async Task NewService_FollowsItsMountAndLabel(string source, string? label, bool expected)
    {
        var response = await PostAsync("/services/create", Spec(label, source), HttpStatusCode.Created);

        Assert.Equal(expected, Stored.Spec.Task.Container.SwarmSocket);
        Assert.Null(response!["Warnings"]);
    }

    [Fact]
    public async Task UnknownLabelValue_IsRefused() => Assert.Contains(
        "must be swarm or engine", $"{await PostAsync("/services/create", Spec("false"), HttpStatusCode.BadRequest)}", StringComparison.Ordinal);

    [Fact]
    public async Task ServiceOfAnEarlierRelease_GainsAccessWhenDeployed_NotWhenScaled()
    {
        await PostAsync("/services/create", Spec(), HttpStatusCode.Created);
        var earlier = Stored.Clone();
        earlier.Spec.Task.Container.SwarmSocket = false;
        await World.Store.CommitAsync(new StoreTransaction().Update(earlier), Stop);

        Assert.Equal((false, null), await UpdateAsync(Spec(replicas: 2)));
        Assert.Equal((true, DockerSocketMount.Notice), await UpdateAsync(Spec(replicas: 2)));
        Assert.Equal((true, null), await UpdateAsync(Spec(replicas: 3)));
        Assert.Equal((false, null), await UpdateAsync(Spec("engine")));
    }

    private async Task<(bool, string?)> UpdateAsync(string spec)
    {
        var response = await PostAsync($"/services/proxy/update?version={Stored.Meta.Version.Index}", spec);
        return (Stored.Spec.Task.Container.SwarmSocket, response!["Warnings"]?[0]?.ToString());
    }

    private static string Spec(string? label = null, string source = "/var/run/docker.sock", int replicas = 1) => $$"""
        { "Name": "proxy", "Labels": {{(label is null ? [] : new JsonObject { [DockerSocketMount.Label] = label })}}, "Mode": { "Replicated": { "Replicas": {{replicas}} } },
          "TaskTemplate": { "ContainerSpec": { "Image": "traefik", "Mounts": [{ "Type": "bind", "Source": "{{source}}", "Target": "/var/run/docker.sock" }] } } }
        """;
}

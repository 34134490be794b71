using SwarmOrleans.Lab.Engines;
using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd;

/// <summary>No member of etcd is healthy until it has reached another one by its service's name.</summary>
[Trait(Tier.Trait, Tier.Extended)]
[Collection(typeof(Exclusive))]
public sealed class EtcdTests : ServerLifeTest
{
    private const string File = """
        x-member: &member
          image: etcd
          restart: always
          environment:
            RELEASE:
            ETCD_DATA_DIR: /data/etcd
            ETCD_LISTEN_PEER_URLS: http://0.0.0.0:2380
            ETCD_LISTEN_CLIENT_URLS: http://0.0.0.0:2379
            ETCD_INITIAL_CLUSTER: e1=http://e1:2380,e2=http://e2:2380,e3=http://e3:2380
          healthcheck: {test: [CMD, etcdctl, endpoint, health], interval: 3s, retries: 10}
        services:
          e1:
            <<: *member
            command: etcd --name e1 --initial-advertise-peer-urls http://e1:2380 --advertise-client-urls http://e1:2379
            volumes: [/data]
          e2:
            <<: *member
            command: etcd --name e2 --initial-advertise-peer-urls http://e2:2380 --advertise-client-urls http://e2:2379
            volumes: ["e2:/data"]
          e3:
            <<: *member
            command: etcd --name e3 --initial-advertise-peer-urls http://e3:2380 --advertise-client-urls http://e3:2379
            volumes: ["e3:/data"]
        volumes:
          e2:
          e3:
        """;

    private static readonly string[] Members = ["e1", "e2", "e3"];

    [Fact]
    public Task Keys_SurviveACrashARebootAnUpdateAndADrain()
    {
        var image = new LabImage("etcd") { Programs = ["busybox", "etcd", "etcdctl"] };
        return LiveAsync(image, File, Members);
    }

    protected override Task WriteAsync(string record) =>
        ComposeAsync($"exec -T e1 etcdctl put /records/{record} {record}");

    // A member that has lost its data cannot rejoin under its old id, so each must answer.
    protected override async Task<IEnumerable<string>> ReadAsync()
    {
        var answers = new List<string>();
        foreach (var member in Members)
        {
            answers.Add(await ComposeAsync($"exec -T {member} etcdctl get --prefix /records/ --print-value-only"));
        }

        return Assert.Single(answers.Distinct()).Lines();
    }
}

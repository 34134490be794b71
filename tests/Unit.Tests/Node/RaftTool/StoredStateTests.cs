using System.Text.Json.Nodes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Daemon.RaftTool;
using SwarmOrleans.Testing;

namespace SwarmOrleans.Tests.Unit.Daemon;

public sealed class StoredStateTests : IDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("stored-").FullName;

    public static TheoryData<string> Names => [.. StoredState.All.Select(s => s.Name)];

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Theory]
    [MemberData(nameof(Names))]
    public async Task StateOfAnEarlierVersion_IsReadWhole(string name)
    {
        var state = new StoredState(name);
        state.ExtractTo(_directory);
        var expected = state.Objects.Select(line => line.Split(' ', 2)).ToLookup(parts => Enum.Parse<ObjectKind>(parts[0]), parts => JsonNode.Parse(parts[1])!["object"]!);
        Assert.True(expected.Count > 10);
        foreach (var kind in expected)
        {
            var text = new StringWriter();
            await RaftDump.Open(_directory, null, isRedacted: kind.Key == ObjectKind.Cluster, text)
                .WriteObjectsAsync(kind.Key, "", "", TestContext.Current.CancellationToken);
            var found = text.ToString().Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(line => JsonNode.Parse(line)!["object"]!)
                .ToDictionary(o => (string)o["id"]!);
            Assert.Equal(kind.Count(), found.Count);
            Assert.All(kind, o => Assert.True(IsIn(o, found.GetValueOrDefault((string)o["id"]!)), $"{kind.Key} was {o}\nand is {found.GetValueOrDefault((string)o["id"]!)}"));
        }
    }

    // Later versions may know more of an object, and nothing less.
    private static bool IsIn(JsonNode? part, JsonNode? whole) => (part, whole) switch
    {
        (JsonObject p, JsonObject w) => p.All(member => IsIn(member.Value, w[member.Key])),
        (JsonArray p, JsonArray w) => p.Count == w.Count && p.Zip(w).All(pair => IsIn(pair.First, pair.Second)),
        _ => JsonNode.DeepEquals(part, whole),
    };
}

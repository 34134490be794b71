using System.Text.Json;
using System.Text.Json.Nodes;
using SwarmOrleans.Compose.Stacks;
using SwarmOrleans.Compose.Yaml;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Stacks;
using SwarmOrleans.EngineApi.Http;
using SwarmOrleans.EngineApi.Json;
using SwarmOrleans.EngineApi.Mappings;
using SwarmOrleans.Store;
using SwarmOrleans.Testing;
using SwarmOrleans.Tests.Unit.Control;

namespace SwarmOrleans.Tests.Unit.Compose;

/// <summary>
/// Sample stacks, deployed to a store, against what a stock client and engine made of them (<c>expected.json</c>, recorded with Docker 28 and 20.10). STACK_SAMPLES
/// names a directory with more of them.
/// </summary>
public sealed class StackSampleTests : IAsyncDisposable
{
    // Each has a row in docs/reference/deployments/stacks.md.
    private static readonly string[] Differences = ["ContainerSpec.Mounts: expected , got [{\"Type\":\"tmpfs\""];

    private readonly ControlWorld _world = new();

    public static TheoryData<string> Samples => [.. Roots.SelectMany(Directory.GetDirectories).Where(d => File.Exists(Path.Combine(d, "expected.json"))).Order(StringComparer.Ordinal)];

    private static IEnumerable<string> Roots =>
        [Path.Combine(RepositoryRoot.Path, "tests/Unit.Tests/StackSamples"), .. Environment.GetEnvironmentVariable("STACK_SAMPLES") is { Length: > 0 } more ? (string[])[more] : []];

    public ValueTask DisposeAsync() => _world.DisposeAsync();

    [Fact]
    public async Task Stacks_AreStored_AsDockerStoresThem()
    {
        var (files, differences) = (0, new List<string>());
        foreach (var directory in Samples.Select(s => s.Data))
        {
            await using var world = new ControlWorld();
            files++;
            try
            {
                await DeployAsync(world, directory);
                differences.AddRange(await CompareAsync(world, JsonNode.Parse(await File.ReadAllTextAsync(Path.Combine(directory, "expected.json"), ControlWorld.Stop))!));
            }
            catch (Exception e) when (e is StackFileException or UseCaseException)
            {
                differences.Add($"{Path.GetFileName(directory)}: refused: {e.Message}");
            }
        }

        Console.WriteLine($"{files} of {files} files, {differences.Count} differing fields");
        Assert.All(differences, d => Assert.True(Differences.Any(known => d.Contains(known, StringComparison.Ordinal)), d));
    }

    [Theory]
    [MemberData(nameof(Samples))]
    public async Task Stack_DeployedAgain_ChangesNothing(string directory)
    {
        await DeployAsync(_world, directory);
        var version = _world.Store.Current.Version;

        var changes = await DeployAsync(_world, directory);

        Assert.All(changes, c => Assert.True(c.Action == StackChange.Types.Action.Keep, $"{c.Kind} {c.Name}: expected to be kept, got {c.Action}"));
        Assert.Equal(version, _world.Store.Current.Version);
    }

    private static async Task<IReadOnlyList<StackChange>> DeployAsync(ControlWorld world, string directory)
    {
        var file = Path.Combine(directory, "stack.yml");
        var variables = File.ReadLines(Path.Combine(directory, "env")).Select(l => l.Split('=', 2)).Where(p => p.Length == 2).ToDictionary(p => p[0], p => p[1]);
        var name = Path.GetFileName(directory);
        var stack = new StackReader(name, new SampleFiles(), v => variables.GetValueOrDefault(v)).Read([(file, File.ReadAllBytes(file))]);
        await CreateExternalAsync(world, stack);
        return await new StackDeployments(world.Store, new RandomIdSource(new Random(3)), world.Time).DeployAsync(
            new DeployStackRequest
            {
                Name = name,
                Networks = { stack.Networks.Select(n => n.Spec).OfType<NetworkSpec>() },
                Secrets = { stack.Secrets.Select(s => s.Spec).OfType<SecretSpec>() },
                Configs = { stack.Configs.Select(c => c.Spec).OfType<ConfigSpec>() },
                Services = { stack.Services },
            },
            ControlWorld.Stop);
    }

    // What the file says is there already.
    private static async Task CreateExternalAsync(ControlWorld world, Stack stack)
    {
        var view = world.Store.Current;
        if (view.IngressNetwork is null)
        {
            await world.CreateIngressAsync();
        }

        foreach (var network in stack.Networks.Where(n => n.Spec is null && view.FindByName<Network>(n.Name) is null))
        {
            await world.Networks.CreateAsync(new NetworkSpec { Annotations = new Annotations { Name = network.Name } }, ControlWorld.Stop);
        }

        foreach (var secret in stack.Secrets.Where(s => s.Spec is null && view.FindByName<Secret>(s.Name) is null))
        {
            await world.CreateSecretAsync(secret.Name);
        }

        foreach (var config in stack.Configs.Where(c => c.Spec is null && view.FindByName<Config>(c.Name) is null))
        {
            await world.CreateConfigAsync(config.Name);
        }
    }

    private static async Task<IReadOnlyList<string>> CompareAsync(ControlWorld world, JsonNode expected)
    {
        var view = world.Store.Current;
        var differences = new List<string>();
        foreach (var service in expected["services"]!.AsArray())
        {
            var own = (string)service!["Name"]!;
            var stored = await world.Services.GetAsync(view.FindByName<Service>(own)!.Id, fillDefaults: true, ControlWorld.Stop);
            Compare(own, service, Write(ServiceMappings.Spec, ByName(view, stored.Spec)), differences);
        }

        expected["configs"]!.AsArray().ToList().ForEach(c => Compare((string)c!["Name"]!, c, Write(PayloadMappings.ConfigSpec, view.FindByName<Config>((string)c["Name"]!)!.Spec), differences));
        expected["secrets"]!.AsArray().ToList().ForEach(s => Compare((string)s!["Name"]!, s, Write(PayloadMappings.SecretSpec, view.FindByName<Secret>((string)s["Name"]!)!.Spec), differences));
        foreach (var network in expected["networks"]!.AsArray())
        {
            var written = Write(NetworkMappings.Network, view.FindByName<Network>((string)network!["Name"]!)!)!.AsObject();

            // The engine gives it after the deployment.
            (network["Options"] as JsonObject)?.Remove("com.docker.network.driver.overlay.vxlanid_list");
            network.AsObject().ToList().ForEach(member => Compare($"{network["Name"]}.{member.Key}", member.Value, written[member.Key], differences));
        }

        return differences;
    }

    private static ServiceSpec ByName(StoreView view, ServiceSpec stored)
    {
        var spec = stored.Clone();
        spec.Task.Networks.ToList().ForEach(n => n.Target = view.Find<Network>(n.Target)!.Spec.Annotations.Name);
        spec.Task.Container.Secrets.ToList().ForEach(s => s.SecretId = "");
        spec.Task.Container.Configs.ToList().ForEach(c => c.ConfigId = "");
        return spec;
    }

    private static JsonNode? Write<T>(JsonMapping<T> shape, T value)
        where T : class
    {
        using var text = new MemoryStream();
        using (var json = new Utf8JsonWriter(text))
        {
            shape.Write(json, value, new ApiVersion(1, 50));
        }

        return JsonNode.Parse(text.ToArray());
    }

    private static void Compare(string path, JsonNode? expected, JsonNode? actual, List<string> differences)
    {
        if (expected is JsonObject left && actual is JsonObject right)
        {
            foreach (var key in left.Select(m => m.Key).Union(right.Select(m => m.Key)))
            {
                Compare($"{path}.{key}", left[key], right[key], differences);
            }
        }
        else if (Canonical(expected) != Canonical(actual) && !IsEmpty(expected, actual))
        {
            differences.Add($"{path}: expected {expected?.ToJsonString()}, got {actual?.ToJsonString()}");
        }
    }

    // Without regard to ids, to the order of members, and of items: Docker puts the files of one secret in an order of its own.
    private static string Canonical(JsonNode? node) => node switch
    {
        JsonObject members => $"{{{string.Join(',', members.Where(m => m.Key is not ("SecretID" or "ConfigID")).OrderBy(m => m.Key, StringComparer.Ordinal).Select(m => $"{m.Key}:{Canonical(m.Value)}"))}}}",
        JsonArray items => $"[{string.Join(',', items.Select(Canonical).Order(StringComparer.Ordinal))}]",
        null => "null",

        // Recorded names of networks stand in angle brackets.
        _ => node.ToJsonString().Replace("\\u003C", "", StringComparison.Ordinal).Replace("\\u003E", "", StringComparison.Ordinal),
    };

    private static bool IsEmpty(JsonNode? expected, JsonNode? actual) => (expected, actual) is (null, JsonObject { Count: 0 }) or (JsonObject { Count: 0 }, null);

    private sealed class SampleFiles : IStackFiles
    {
        public string PathOf(string stackFile, string path) => Path.GetFullPath(path, Path.GetDirectoryName(stackFile)!);

        public byte[] Read(string path, int limit) => File.ReadAllBytes(path);
    }
}

using SwarmOrleans.Lab.Engines;
using SwarmOrleans.Lab.Hosts;
using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd;

/// <summary>Images as newer builders make them: with zstd layers, and with an index for each rebuild.</summary>
[Trait(Tier.Trait, Tier.Extended)]
public sealed class OciImageTests : LabTest
{
    private const string Repository = $"http://user:pass@{Registry.Address}/v2/web";
    private const string Up = "swarmctl compose -p shop up -d --with-registry-auth";

    // Writes an OCI layout. The variable "pack" names the program that compresses its layer.
    private const string Layout = """
        mkdir -p oci/blobs/sha256; cd oci
        sum() { sha256sum < $1 | cut -c -64; }
        blob() {
          cp $2 blobs/sha256/$(sum $2)
          printf '"mediaType":"application/vnd.oci.image.%s","digest":"sha256:%s","size":%s' $1 $(sum $2) $(wc -c < $2)
        }
        platform='"os":"linux","architecture":"'$(dpkg --print-architecture)'"'
        tar -cf layer -C /bin busybox; $pack < layer > packed
        printf '{%s,"config":{"Cmd":["/busybox","sleep","999"],"StopSignal":"SIGKILL"},' $platform > config
        printf '"rootfs":{"type":"layers","diff_ids":["sha256:%s"]}}' $(sum layer) >> config
        head='"schemaVersion":2,"mediaType":"application/vnd.oci.image.%s.v1+json"'
        printf "{$head"',"config":{%s},"layers":[{%s}]}' manifest \
          $(blob config.v1+json config) $(blob layer.v1.tar+$pack packed) > manifest
        printf "{$head"',"annotations":{"build":"first"},"manifests":[{%s,"platform":{%s}}]}' index \
          $(blob manifest.v1+json manifest) $platform > index.json
        echo '{"imageLayoutVersion":"1.0.0"}' > oci-layout
        """;

    private const string Upload = $$"""
        for file in config packed; do
          url=$(curl -fsS -X POST -w '%header{location}' {{Repository}}/blobs/uploads/)
          curl -fsS -u user:pass -T $file "$url&digest=sha256:$(sum $file)"
        done
        put() { curl -fsS -T $2 -H "Content-Type: application/vnd.oci.image.$1.v1+json" {{Repository}}/manifests/$3; }
        put manifest manifest sha256:$(sum manifest)
        put index index.json 1
        """;

    private Host Server => Hosts[0];

    [Fact]
    public async Task PushedZstdLayer_Runs()
    {
        await StartAsync(new LabOptions { Hosts = 1, Images = [] }, "zstd");
        await Server.ShellAsync($"""
            pack=zstd; {Layout}
            tar -c oci-layout index.json blobs | swarmctl image push --archive - --as web:1
            """);

        await Swarm.CtlAsync("service", "create", "--name", "web", "--image", "web:1");

        Assert.Single(await Swarm.UntilRunningAsync("web"));
    }

    [Theory]
    [InlineData("gzip", "")]
    [InlineData("zstd", "--store-images")]
    public async Task IndexThatItsRegistryHasDeleted_StillStartsOnANodeWithoutTheImage(string pack, string flags)
    {
        await StartAsync(new LabOptions { Hosts = 1, Images = [] }, "curl", pack, Registry.Program);
        await using var registry = await Registry.StartAsync(Server);
        var project = $"services:\n  web: {{image: '{Registry.Address}/web:1', restart: always}}";
        await Server.WriteAsync("oci/compose.yaml", project);
        var output = await Server.ShellAsync($"""
            export DOCKER_CONFIG={Registry.LoginDirectory}; pack={pack}; {Layout}
            {Upload}
            {Up} {flags}
            sed s/first/second/ index.json > second; put index second 1
            {Up} {flags} 2>&1
            curl -fsS -X DELETE {Repository}/manifests/sha256:$(sum index.json)
            """);
        Assert.Contains("Nothing has changed", output);

        await Swarm.CtlAsync("node", "drain", "h0");
        await Server.UntilPrintsAsync("docker system prune -af > /dev/null; docker images -aq | wc -l", "^0");
        await Swarm.CtlAsync("node", "activate", "h0");

        await Server.UntilPrintsAsync("docker ps", "shop_web");
    }
}

using SwarmOrleans.Testing;

namespace SwarmOrleans.Tests.Unit.Admitting;

/// <summary>The changes that would leave data behind, and both remedies of each refusal.</summary>
public sealed class LeftDataTests : DataTest
{
    private const string Postgres = "/var/lib/postgresql/data";
    private const string Database = $"volumes: ['data:{Postgres}']";
    private const string Subpath = "volumes: [{type: volume, source: data, target: /data, volume: {subpath: v2}}]";

    [Theory]
    [Covers("ADM-4")]
    [InlineData(Named, "volumes: ['next:/data']", "shop_data", "from volume shop_data to volume shop_next")]
    [InlineData(Named, "init: true", "shop_data", "from volume shop_data to no volume")]
    [InlineData(Named, "volumes: ['data:/other']", "shop_data", "from volume shop_data to no volume")]
    [InlineData(Named, "tmpfs: [/data]", "shop_data", "to no volume")]
    [InlineData(Named, Anonymous, "shop_data", "to an anonymous volume")]
    [InlineData(Named, Bound, "shop_data", "/srv/db")]
    [InlineData(Named, Subpath, "shop_data", "from volume shop_data to v2 in volume shop_data")]
    [InlineData(Named, "volumes: ['data:/data', 'next:/data/db']", "shop_data/db", "mount no volume at /data/db")]
    [InlineData(Bound, "volumes: ['/srv/new:/data']", "/srv/db", "/srv/new")]
    [InlineData(Bound, Named, "/srv/db", "to volume shop_data")]
    [InlineData(Anonymous, Named, "/data", "from an anonymous volume to volume shop_data")]
    public async Task OtherSource_IsRefused_UntilTheLabelNamesTheData(
        string before, string after, string name, string words)
    {
        await StartWithRowAsync(before, "/data/db");

        var error = await RefusalAsync(after);

        Assert.Contains($"would leave the data in {name} on a behind", error);
        Assert.Contains(words, error);
        Assert.Contains($"add the label \"swarmorleans.leave-data={name}\" under deploy.labels", error);
        await RefusalAsync($"{after}, {Leaving($"{name}2")}");
        await UpAsync($"{before}, environment: [A=b]");
        Assert.Equal(Row, Read("/data/db"));

        Assert.Contains($"leaves {name} behind on a", await UpAsync($"{after}, {Leaving(name)}"));
        Assert.Empty(Read("/data/db"));
        Assert.DoesNotContain("behind", await UpAsync(after));
    }

    [Theory]
    [InlineData(Named)]
    [InlineData(Anonymous)]
    public async Task RenamedVolume_KeepsItsData_WithTheNameThatTheErrorGives(string before)
    {
        await StartWithRowAsync(before);
        var error = await RefusalAsync("volumes: ['next:/data']");

        Footer = $"volumes: {{next: {{{error.Split('"').Single(part => part is ['n', 'a', 'm', 'e', ':', ..])}}}}}";

        Assert.DoesNotContain("behind", await UpAsync("volumes: ['next:/data']"));
        Assert.Equal(Row, Read());
    }

    [Fact]
    public async Task TwoVolumes_AreBothNamed_AndALabelThatStays_CoversNoLaterChange()
    {
        await StartWithRowAsync("volumes: ['data:/data', '/srv/files:/files']");
        await WriteAsync("/files");
        const string Next = "volumes: ['next:/data']";
        const string Both = "deploy: {labels: {swarmorleans.leave-data: '/srv/files, shop_data'}}";

        Assert.Matches("leave-data=(shop_data,/srv/files|/srv/files,shop_data)", await RefusalAsync(Next));
        await RefusalAsync($"{Next}, {Leaving("shop_data")}");
        await StartWithRowAsync($"{Next}, {Both}");

        Assert.Contains("data in shop_next", await RefusalAsync($"{Named}, {Both}"));
    }

    [Theory]
    [InlineData("postgres:17", Postgres, $"environment: [PGDATA={Postgres}/pgdata]", "pgdata")]
    [InlineData("mysql:8.4", "/var/lib/mysql", "command: [--datadir=/var/lib/mysql/db]", "db")]
    public async Task OtherDataDirectory_IsRefused(string image, string path, string setting, string child)
    {
        Image = image;
        var volume = $"volumes: ['data:{path}']";
        await StartWithRowAsync(volume, path);

        var error = await RefusalAsync($"{volume}, {setting}");

        Assert.Contains($"its data directory would change from {path} to {path}/{child}", error);
        Assert.Contains("and the data directory as it is", error);
        await UpAsync($"{volume}, {setting}, {Leaving("shop_data")}");
        Assert.Contains($"leave-data=shop_data/{child}", await RefusalAsync(volume));
    }

    [Theory]
    [InlineData($"{Database}, environment: [PGDATA={Postgres}/]", Postgres)]
    [InlineData("volumes: ['data:/pg'], environment: [PGDATA=/pg]", "/pg")]
    public async Task DataDirectoryWithTheSameFiles_NeedsNoConsent(string after, string path)
    {
        Image = "postgres:17";
        await StartWithRowAsync(Database, Postgres);

        Assert.DoesNotContain("behind", await UpAsync(after));
        Assert.Equal(Row, Read(path));
    }

    [Fact]
    public async Task AppendOnlyFile_IsRefused_UntilTheLabelNamesTheSnapshot()
    {
        Image = "redis:8";
        const string Appending = $"{Named}, command: redis-server --appendonly yes";
        await UpAsync(Named);

        Assert.Matches("leave-data=shop_data/dump.rdb.*CONFIG SET appendonly yes", await RefusalAsync(Appending));
        await UpAsync($"{Appending}, {Leaving("shop_data/dump.rdb")}");
        await UpAsync(Appending);
    }

    [Theory]
    [Covers("VOL-30")]
    [InlineData(Named, null)]
    [InlineData(Bound, null)]
    [InlineData(Anonymous, null)]
    [InlineData("volumes: ['data:/data:ro']", "/data")]
    [InlineData("volumes: ['data:/app/node_modules']", "/app/node_modules")]
    [InlineData("volumes: ['data:/var/log/app']", "/var/log/app")]
    [InlineData($"{Named}, deploy: {{labels: [swarmorleans.volume-affinity=none]}}", "/data")]
    public async Task WhatIsNoData_NeedsNoConsent(string before, string? written)
    {
        await (written is null ? UpAsync(before) : StartWithRowAsync(before, written));

        Assert.DoesNotContain("behind", await UpAsync("init: true"));
        Assert.Empty(Serving.Spec.Container.Mounts);
    }

    [Fact]
    public async Task Removal_NeedsNoConsent_ButTheReturnOnAnotherVolumeDoes()
    {
        await StartWithRowAsync(Named);

        Assert.True((await TryFileAsync("web: {image: 'good:1'}")).IsAccepted);
        Assert.Null(Swarm.Service("db"));

        Assert.Contains("would leave the data in shop_data", (await TryUpAsync("volumes: ['next:/data']")).Text);
        await UpAsync(Named);
        Assert.Equal(Row, Read());
    }

    [Fact]
    public async Task UpdateOfASingleService_GivesItsConsentInTheSameCommand()
    {
        await CtlAsync("service create --name shop_db --image good:1 --mount src=data,dst=/data");
        await PassAsync(10);
        await WriteAsync();

        var refused = await RunAsync("service update shop_db --mount-rm /data");
        Assert.Contains("add the label \"swarmorleans.leave-data=data\" in the same update", refused.Text);

        await CtlAsync("service update shop_db --mount-rm /data --label-add swarmorleans.leave-data=data");
        Assert.Empty(Swarm.Service("db").Spec.Task.Container.Mounts);
    }
}

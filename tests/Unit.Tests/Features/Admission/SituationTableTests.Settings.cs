using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Routes;
using SwarmOrleans.Store;

namespace SwarmOrleans.Tests.Unit.Admitting;

/// <summary>The situations of settings, routes and ports.</summary>
public sealed partial class SituationTableTests
{
    private const string Silent = "asked";
    private const string Warned = "asked, said";
    private const string Refused = "asked, refused, said";
    private const string Route = "route=shop.internal:80";
    private const string Office = Route + ",allow=192.0.2.1";
    private const string OwnRoute = "a deployment has both services in its hands";

    private static Dictionary<string, Row> SettingRows => new()
    {
        ["min-ready blocks drains"] = Standing("drains and rebalancing wait", "min-ready=1", "min-ready=0"),
        ["misspelled label"] = new(t => t.MisspelledLabelAsync(), Warned, Silent),
        ["ciphertext as a value"] = new(t => t.CiphertextAsync(), Warned, Silent),
        ["route without a proxy"] = Standing("are not served until", Route, null),
        ["host access on no node"] = Standing("no node can run service", "privileged=true", "privileged=false"),
        ["explicit start"] = Standing("explicit start", "explicit-start=true", null),
        ["missing password file"] = Setting(Refused, "basic-auth:", Route + ",basic-auth=users", Route),
        ["missing login route"] = Setting(Refused, "route of its own", Route + ",forward-auth=a.internal/", Route),
        ["redirect loop"] = Setting(
            Refused, "loop", "route=shop.internal,redirect=/docs", "route=shop.internal,redirect=docs.internal"),
        ["route in use"] = Setting(
            Refused, "already", Route, "route=a.internal:80", new Edit("other") { Setting = Route }),
        ["dependency cycle"] = Setting(
            Refused, "cycle", "depends-on=shop_other", Route, new Edit("other") { Setting = "depends-on=shop_web" }),
        ["protection removed"] = Setting(
            Warned, "loses its protection", Route, Office + ",sticky", new Edit { Setting = Office }),
        ["protection of old tasks"] = new(t => t.OldProtectionAsync(), "protected", "open")
        {
            Fronts = [.. Enum.GetValues<FrontEnd>().Except([FrontEnd.Console])],
        },
        ["rollback to a recreated secret"] = new(t => t.RecreatedSecretAsync(), Warned, Silent),
        ["rollback past a new key"] = new(t => t.LaterKeyAsync(), "keys/1", ""),
        ["protection bypassed"] = Setting(Warned, "bypasses the protection", Office, Route, new Edit { Port = 8080 }),
        ["access to the swarm"] = new(t => t.SwarmAccessAsync(), Warned, Silent, NoField),
        ["login route removed"] = new(
            t => t.LoginRouteAsync(),
            Warned,
            Silent,
            NoField,
            new(FrontEnd.Compose, Refused, OwnRoute),
            new(FrontEnd.Stack, Refused, OwnRoute)),
        ["manager of the earlier level"] = new(t => t.EarlierManagerAsync(), Refused, Silent)
        {
            // The setting of the test's own level reaches only the front ends that call the manager directly.
            Fronts = [FrontEnd.Service, FrontEnd.Compose, FrontEnd.Stack],
        },
        ["data on a stock engine"] = new(t => t.DataOnAnEngineAsync(), Refused, Silent, NoField),
        ["readiness check on a stock engine"] = new(t => t.ReadinessOnAnEngineAsync(), Warned, Silent),
        ["port in use"] = new(t => t.PortAsync(), Refused, Silent, NoField),
        ["port of sshd"] = new(t => t.ListenerAsync(HostListener.Types.Kind.Ssh, "sshd"), Refused, Silent, NoField),
        ["port of a host process"] = new(
            t => t.ListenerAsync(HostListener.Types.Kind.Other, "postgres"), "asked, said, listed", Silent, NoField),
        ["no ingress network"] = new(t => t.NoIngressAsync(), Refused, Silent, NoField),
    };

    // The service has the setting, and gets another image.
    private static Row Standing(string words, string harmful, string? harmless) => new(
        async t =>
        {
            t.SettleSeconds = 5;
            await t.DeployAsync(new Edit { Setting = t._isHarmful ? harmful : harmless });
            return await t.AskAsync(new() { Image = "good:2" }, words);
        },
        Warned,
        Silent);

    // The service gets the setting.
    private static Row Setting(string outcome, string words, string harmful, string harmless, Edit? before = null) =>
        new(
            async t =>
            {
                t.SettleSeconds = 5;
                Assert.True((await t.DeployAsync(new Edit(), before ?? new Edit())).IsAccepted);
                return await t.AskAsync(new() { Setting = t._isHarmful ? harmful : harmless }, words);
            },
            outcome,
            Silent,
            NoField);

    private async Task<string> AskAsync(Edit edit, string words)
    {
        // Only the answer counts.
        SettleSeconds = 0;
        return Outcome(Silent, await ChangeAsync(edit), words);
    }

    private void MakeAnEngineIfHarmful(string id) => Change<Node>(id, node => node.Description.IsEngine = _isHarmful);

    private async Task<string> MisspelledLabelAsync()
    {
        await DeployAsync(new Edit { Label = _isHarmful ? "swarmorlean.backup: stop" : "swarmorleans.backup: stop" });
        return await AskAsync(new() { Image = "good:2" }, "did you mean");
    }

    private async Task<string> CiphertextAsync()
    {
        await DeployAsync(new Edit { Keys = $"environment: ['KEY={(_isHarmful ? "ENC[AES256_GCM,data:a]" : "a")}']" });
        return await AskAsync(new() { Image = "good:2" }, "ciphertext in KEY");
    }

    private async Task<string> OldProtectionAsync()
    {
        await DeployAsync(new Edit { Setting = Office });
        SettleSeconds = 0;
        var image = _isHarmful ? "deaf:2" : "good:1";
        var answer = Front == FrontEnd.Service
            ? await RunAsync($"service update shop_web --image {image} --label-add swarmorleans.{Route}")
            : await ChangeAsync(new() { Image = image, Setting = Route });
        var state = ProxyItems.RoutesOf(Swarm.Service("web")).Single().IsProtected ? "protected" : "open";
        return answer.IsAccepted ? state : "refused";
    }

    private async Task<string> RecreatedSecretAsync()
    {
        var spec = new SecretSpec { Annotations = new Annotations { Name = "key" } };
        Create(new Secret { Id = "first", Spec = spec });
        Footer = "secrets: {key: {external: true}}";
        await DeployAsync(new Edit { Keys = "secrets: [key]" });
        await DeployAsync(new Edit { Image = "good:2", Keys = "" });
        if (_isHarmful)
        {
            Commit(new StoreTransaction().Remove<Secret>("first"));
            Create(new Secret { Id = "second", Spec = spec.Clone() });
        }

        return await AskAsync(new() { RollsBack = true }, "created again");
    }

    private async Task<string> LaterKeyAsync()
    {
        Create(new Secret { Id = "key", Spec = new SecretSpec { Annotations = new Annotations { Name = "key" } } });
        Footer = "secrets: {key: {external: true}}";
        await DeployAsync(new Edit { Setting = $"key-directory=/run/secrets/{(_isHarmful ? "keys" : "other")}" });
        await DeployAsync(new Edit { Image = "good:2", Keys = "secrets: [{source: key, target: keys/1}]" });
        SettleSeconds = 0;
        await ChangeAsync(new() { RollsBack = true });
        return string.Join(' ', Swarm.Service("web").Spec.Task.Container.Secrets.Select(secret => secret.File.Name));
    }

    private async Task<string> SwarmAccessAsync()
    {
        const string Socket = "volumes: ['/run/docker.sock:/run/docker.sock']";
        await DeployAsync(new Edit { Keys = _isHarmful ? Socket : "", Setting = "docker-socket=engine" });
        return await AskAsync(new() { Setting = "docker-socket=swarm" }, "full control of the swarm");
    }

    private async Task<string> LoginRouteAsync()
    {
        var guarded = new Edit("other") { Setting = "route=a.internal:80,forward-auth=shop.internal/" };
        await DeployAsync(new Edit { Setting = Route }, guarded);
        var route = _isHarmful ? "route=b.internal:80" : Route + ",sticky";
        return await AskAsync(new() { Setting = route }, "all requests");
    }

    private async Task<string> EarlierManagerAsync()
    {
        SpecLevels.TestSetting.Value = new(
            ProtocolLevels.Current, "the new setting", spec => spec.Task.Container.Image == "good:2");
        await DeployAsync(new Edit());
        var level = _isHarmful ? ProtocolLevels.Oldest : ProtocolLevels.Current;
        Change<Node>("a", node => node.Description.ProtocolLevel = level);
        return await AskAsync(new() { Image = "good:2" }, "finish the upgrade");
    }

    private async Task<string> DataOnAnEngineAsync()
    {
        await DeployAsync(new Edit { Keys = Volume });
        MakeAnEngineIfHarmful("a");
        return await AskAsync(new() { Setting = "address-env=ADDRESS" }, "is a stock Docker engine");
    }

    private async Task<string> ReadinessOnAnEngineAsync()
    {
        await DeployAsync(new Edit { Setting = "ready=80/health" });
        AddNode("b");
        MakeAnEngineIfHarmful("b");
        return await AskAsync(new() { Image = "good:2" }, "checks are skipped");
    }

    private async Task<string> PortAsync()
    {
        await DeployAsync(new Edit(), new Edit("other") { Port = 8080 });
        return await AskAsync(new() { Port = _isHarmful ? 8080u : 8081u }, "already in use");
    }

    private async Task<string> ListenerAsync(HostListener.Types.Kind kind, string process)
    {
        SettleSeconds = 11;
        await DeployAsync(new Edit());
        var listener = new HostListener { Port = 2222, IsUdp = !_isHarmful, Kind = kind, Process = process };
        Change<Node>("a", node => node.Status.Listeners.Add(listener));
        var answer = await ChangeAsync(new() { Port = 2222 });
        return Outcome(Silent, answer, $"port 2222/tcp is in use by {process} on a", "port-conflict");
    }

    private async Task<string> NoIngressAsync()
    {
        await DeployAsync(new Edit());
        if (_isHarmful)
        {
            Commit(new StoreTransaction().Remove(View.FindByName<Network>("ingress")!));
        }

        return await AskAsync(new() { Port = 8080 }, "ingress network");
    }
}

using Microsoft.Extensions.Hosting;
using SwarmOrleans.Silo.History;
using SwarmOrleans.Silo.Hosting;
using SwarmOrleans.Testing;

namespace SwarmOrleans.Tests.Silo.Native;

public sealed class CodecDirectivesTests
{
    // A missing one would fail only in the native program, and only once that message is sent.
    [Fact]
    public async Task NativeCompiler_IsToldOfEveryCodec()
    {
        await using var test = TestStore.Create();
        var time = TimeProvider.System;
        var host = Host.CreateEmptyApplicationBuilder(new());
        host.UseOrleans(silo => SiloHost.AddGrains(
            silo.UseLocalhostClustering(), test.Store, time, new ManagerHistory(test.Store, time)));
        var path = Path.Combine(AppContext.BaseDirectory, "../../../../Node/Codecs.rd.xml");

        var directives = CodecDirectives.Of(host.Services);
        if (Environment.GetEnvironmentVariable("UPDATE_DIRECTIVES") == "1")
        {
            await File.WriteAllTextAsync(path, directives, TestContext.Current.CancellationToken);
        }

        Assert.Contains("NullableCodec`1[[SwarmOrleans.GrainInterfaces.UsagePoint", directives);
        Assert.Equal(directives, await File.ReadAllTextAsync(path, TestContext.Current.CancellationToken));
    }
}

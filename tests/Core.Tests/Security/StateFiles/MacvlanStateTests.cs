using SwarmOrleans.Contracts;
using SwarmOrleans.Security;

namespace SwarmOrleans.Tests.Unit.Security;

public sealed class MacvlanStateTests : IDisposable
{
    private readonly DirectoryInfo _state = Directory.CreateTempSubdirectory("macvlan-");

    public void Dispose() => _state.Delete(recursive: true);

    [Fact]
    public void NodeOnMacvlan_IsRefusedUnchanged_UntilItIsConverted()
    {
        var devices = Path.Combine(_state.CreateSubdirectory("worker").FullName, "network-devices");
        File.WriteAllText(devices, "link add so-n4096 type veth peer name so-p4096\n");

        var refusal = Assert.Throws<InvalidDataException>(() => StateDirectory.Open(_state.FullName));

        Assert.Contains(OldVersions.Macvlan, refusal.Message, StringComparison.Ordinal);
        Assert.Empty(_state.GetFiles("*format*"));
        File.WriteAllText(devices, "");
        StateDirectory.Open(_state.FullName).Dispose();
        Assert.Single(_state.GetFiles("*format*"));
    }
}

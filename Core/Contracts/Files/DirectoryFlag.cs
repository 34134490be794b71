using System.Runtime.InteropServices;

namespace SwarmOrleans.Contracts;

/// <summary>
/// Linux' <c>O_DIRECTORY</c>, whose value depends on the processor. What it is on one is <c>O_DIRECT</c> on another, with which a directory cannot be opened.
/// </summary>
internal static class DirectoryFlag
{
    private const int Usual = 0x10000;
    private const int ArmAndPower = 0x4000;

    /// <summary>The flag where a process of that architecture runs.</summary>
    public static int Of(Architecture architecture) => architecture switch
    {
        Architecture.Arm or Architecture.Armv6 or Architecture.Arm64 or Architecture.Ppc64le => ArmAndPower,
        _ => Usual,
    };
}

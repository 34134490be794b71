namespace SwarmOrleans.Agent.Networks;

/// <summary>A request to the kernel.</summary>
/// <param name="Purpose">Completes "cannot …" in an error.</param>
/// <param name="Type">Its <c>nlmsg_type</c>.</param>
/// <param name="Flags">Its <c>nlmsg_flags</c>, without <c>NLM_F_REQUEST</c>.</param>
/// <param name="Body">The header of its family, then its attributes.</param>
internal sealed record NetlinkMessage(string Purpose, ushort Type, int Flags, byte[] Body)
{
    public const int Acknowledge = 0x4;
    public const int Replace = 0x100;
    public const int Exclusive = 0x200;
    public const int Dump = 0x300;
    public const int Create = 0x400;
    public const int Append = 0x800;

    /// <summary>An <see cref="Errno"/> that is a result, not a failure; 0 for none.</summary>
    public int ExpectedError { get; init; }

    /// <summary>Whether the kernel marks the end of its reply.</summary>
    public bool IsAnswered => (Flags & Acknowledge) != 0 || (Flags & Dump) == Dump;
}

using System.Buffers.Binary;
using static SwarmOrleans.Agent.Networks.NetlinkAttribute;
using static SwarmOrleans.Agent.Networks.NetlinkMessage;

namespace SwarmOrleans.Agent.Networks;

/// <summary>
/// The messages for nftables tables of the family <c>ip</c>. Numbers are those of
/// <c>linux/netfilter/nf_tables.h</c>. Pure.
/// </summary>
internal static class NftMessages
{
    public const int PreroutingHook = 0;
    public const int OutputHook = 3;

    private const byte Subsystem = 10;
    private const ushort BatchBegin = 16;
    private const ushort BatchEnd = 17;
    private const ushort NewTable = Subsystem << 8;
    private const ushort DeleteTable = NewTable + 2;
    private const ushort NewChain = NewTable + 3;
    private const ushort GetChains = NewTable + 4;
    private const ushort NewRule = NewTable + 6;
    private const ushort GetSetElements = NewTable + 13;
    private const ushort GetGenerationId = NewTable + 16;
    private const ushort GetObject = NewTable + 19;

    private const ushort Table = 1;
    private const ushort ChainName = 3;
    private const ushort ChainHook = 4;
    private const ushort ChainType = 7;
    private const ushort HookNumber = 1;
    private const ushort HookPriority = 2;
    private const ushort RuleChain = 2;
    private const ushort RuleExpressions = 4;
    private const ushort ElementsSet = 2;
    private const ushort Elements = 3;
    private const ushort ListElement = 1;
    private const ushort ElementKey = 1;
    private const ushort DataValue = 1;
    private const ushort GenerationId = 1;
    private const ushort ObjectName = 2;
    private const ushort ObjectType = 3;
    private const ushort ObjectData = 4;
    private const ushort CounterPackets = 2;
    private const int CounterType = 1;

    private static readonly byte[] IpHeader = [2, 0, 0, 0];
    private static readonly byte[] BatchHeader = [0, 0, 0, Subsystem];

    /// <summary>A transaction that creates the table. Its expected error is that the table exists.</summary>
    public static NetlinkMessage[] CreateTable(string table, NetlinkMessage[] content) =>
        Transaction(table, [AddTable(table, Exclusive) with { ExpectedError = Errno.Exists }, .. content]);

    /// <summary>A transaction that replaces the table, or creates it.</summary>
    public static NetlinkMessage[] ReplaceTable(string table, NetlinkMessage[] content) =>
        Transaction(table, [AddTable(table), Delete(table), AddTable(table), .. content]);

    /// <summary>A transaction that deletes the table, if it exists.</summary>
    public static NetlinkMessage[] RemoveTable(string table) => Transaction(table, [AddTable(table), Delete(table)]);

    public static NetlinkMessage AddChain(string table, string chain, string type, int hook, int priority)
    {
        var place = Nested(ChainHook, BigEndian(HookNumber, hook), BigEndian(HookPriority, priority));
        var body = Join(IpHeader, Text(Table, table), Text(ChainName, chain), place, Text(ChainType, type));
        return new($"add chain {chain} to nftables table {table}", NewChain, Acknowledge | Create, body);
    }

    /// <summary>Appends a rule made of <see cref="NftExpressions"/>.</summary>
    public static NetlinkMessage AddRule(string table, string chain, params ReadOnlySpan<byte[]> expressions)
    {
        var body = Join(IpHeader, Text(Table, table), Text(RuleChain, chain), Nested(RuleExpressions, expressions));
        return new($"add a rule to nftables table {table}", NewRule, Acknowledge | Create | Append, body);
    }

    /// <summary>Its expected error is that there is no such chain.</summary>
    public static NetlinkMessage GetChain(string table, string chain)
    {
        var body = Join(IpHeader, Text(Table, table), Text(ChainName, chain));
        return new($"read nftables table {table}", GetChains, Acknowledge, body) { ExpectedError = Errno.NoEntry };
    }

    /// <summary>Its expected error is that there is no such counter.</summary>
    public static NetlinkMessage GetCounter(string table, string counter)
    {
        var body = Join(IpHeader, Text(Table, table), Text(ObjectName, counter), BigEndian(ObjectType, CounterType));
        return new($"read nftables table {table}", GetObject, Acknowledge, body) { ExpectedError = Errno.NoEntry };
    }

    /// <summary>From the reply to <see cref="GetCounter"/>.</summary>
    public static long PacketsOf(byte[] reply) =>
        BinaryPrimitives.ReadInt64BigEndian(Find(reply.AsSpan(IpHeader.Length), ObjectData, CounterPackets));

    public static NetlinkMessage GetElements(string table, string set)
    {
        var body = Join(IpHeader, Text(Table, table), Text(ElementsSet, set));
        return new($"read nftables table {table}", GetSetElements, Dump, body);
    }

    /// <summary>From one reply to <see cref="GetElements"/> for a set of addresses.</summary>
    public static List<uint> AddressesOf(ReadOnlySpan<byte> reply)
    {
        var addresses = new List<uint>();
        var rest = Find(reply[IpHeader.Length..], Elements);
        while (!rest.IsEmpty)
        {
            addresses.Add(BinaryPrimitives.ReadUInt32BigEndian(Find(rest, ListElement, ElementKey, DataValue)));
            rest = Skip(rest, BitConverter.ToUInt16(rest));
        }

        return addresses;
    }

    public static NetlinkMessage GetGeneration() =>
        new("read the nftables generation", GetGenerationId, Acknowledge, IpHeader);

    /// <summary>From the reply to <see cref="GetGeneration"/>.</summary>
    public static uint GenerationOf(byte[] reply) =>
        BinaryPrimitives.ReadUInt32BigEndian(Find(reply.AsSpan(IpHeader.Length), GenerationId));

    private static NetlinkMessage AddTable(string table, int flags = 0) =>
        new($"add nftables table {table}", NewTable, Acknowledge | Create | flags, Join(IpHeader, Text(Table, table)));

    private static NetlinkMessage Delete(string table) =>
        new($"delete nftables table {table}", DeleteTable, Acknowledge, Join(IpHeader, Text(Table, table)));

    private static NetlinkMessage[] Transaction(string table, NetlinkMessage[] changes)
    {
        var begin = new NetlinkMessage($"change nftables table {table}", BatchBegin, Flags: 0, BatchHeader);
        return [begin, .. changes, begin with { Type = BatchEnd }];
    }
}

namespace SwarmOrleans.Cli.Commands.Nodes;

/// <summary>Kept on the chosen survivor, so that a repeated <c>cluster recover</c> ends its work.</summary>
/// <param name="LostIds">The managers that the user has given up.</param>
/// <param name="OtherIds">The other survivors, which are stopped meanwhile.</param>
internal sealed record QuorumRecord(IReadOnlyList<string> LostIds, IReadOnlyList<string> OtherIds)
{
    public static QuorumRecord? Parse(string text) =>
        text.Split(',') is [var lost, var others] ? new(IdsIn(lost), IdsIn(others)) : null;

    public override string ToString() => $"{string.Join(' ', LostIds)},{string.Join(' ', OtherIds)}";

    private static string[] IdsIn(string text) => text.Split(' ', StringSplitOptions.RemoveEmptyEntries);
}

namespace SwarmOrleans.Security;

/// <summary>Where a node has joined its cluster.</summary>
/// <param name="ManagerId">The node ID in the certificate of the manager that answered.</param>
/// <param name="Address">host:port as the operator gave it.</param>
/// <param name="Ip">The IP address that the node connected to.</param>
public sealed record JoinRecord(string ManagerId, string Address, string Ip)
{
    /// <summary>Null for the first manager, and for a node that joined under an earlier release.</summary>
    public static JoinRecord? Load(string stateDirectory) =>
        HintFile.Load(FileOf(stateDirectory), HintJson.Strict.JoinRecord);

    internal static string FileOf(string stateDirectory) => Path.Combine(stateDirectory, "join.json");
}

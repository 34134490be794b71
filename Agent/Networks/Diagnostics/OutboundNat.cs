namespace SwarmOrleans.Agent.Networks;

/// <summary>Detects that a firewall flush has deleted Docker's NAT rules, which Docker does not restore.</summary>
internal static class OutboundNat
{
    // Any source NAT outside our table counts, since an operator may provide it in place of Docker.
    // A legacy nat table is not visible to nft, and survives its flush.
    private const string Script = $$"""
        [ -e /proc/sys/net/ipv4/conf/docker_gwbridge ] || exit 0
        ! grep -qsx nat /proc/self/net/ip_tables_names || exit 0
        rules=$(nft --terse list ruleset)
        echo "$rules" | sed '/^table ip {{RouterTables.Name}} /,/^}/d' | grep -qiwE 'masquerade|snat' || echo missing
        """;

    public static async Task<bool> IsMissingAsync(IShell shell, CancellationToken cancellationToken)
    {
        try
        {
            return (await shell.RunAsync(Script, cancellationToken)).Trim() == "missing";
        }
        catch (NetworkException)
        {
            // An older nft cannot list every rule of other programs.
            return false;
        }
    }
}

namespace SwarmOrleans.Agent.Networks;

/// <summary>Detects that a firewall flush has deleted Docker's NAT rules, which Docker does not restore.</summary>
internal sealed class OutboundNat
{
    // Any source NAT outside our table counts, since an operator may provide it in place of Docker.
    // A legacy nat table is not visible to nft, and survives its flush.
    private const string Script = $$"""
        ! grep -qsx nat /proc/self/net/ip_tables_names || exit 0
        rules=$(nft --terse list ruleset)
        echo "$rules" | sed '/^table ip {{RouterTables.Name}} /,/^}/d' | grep -qiwE 'masquerade|snat' &&
          echo present && exit
        [ -e /proc/sys/net/ipv4/conf/docker_gwbridge ] && echo missing || echo unused
        """;

    private long _presentAt = -1;
    private bool _wasPresent;

    /// <param name="shell">Lists the rules.</param>
    /// <param name="firewall">The version of the host's rules; null if that is unknown.</param>
    /// <param name="cancellationToken">Cancels it.</param>
    public async Task<bool> IsMissingAsync(IShell shell, uint? firewall, CancellationToken cancellationToken)
    {
        if (firewall == _presentAt)
        {
            return false;
        }

        try
        {
            var result = (await shell.RunAsync(Script, cancellationToken)).Trim();
            _presentAt = result == "present" && firewall is { } version ? version : -1;
            _wasPresent |= result == "present";

            // After a flush, Docker cannot create the bridge for a node's first task.
            return result == "missing" || (result == "unused" && _wasPresent);
        }
        catch (NetworkException)
        {
            // An older nft cannot list every rule of other programs.
            return false;
        }
    }
}

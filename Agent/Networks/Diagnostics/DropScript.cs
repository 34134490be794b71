namespace SwarmOrleans.Agent.Networks;

/// <summary>
/// Detects packets that the host's firewall drops on their way to the router. Two counters see each new connection before and after all other rules. Only when
/// they differ does the script trace packets for a few seconds, which names the rule.
/// </summary>
internal static class DropScript
{
    public const string TableName = $"{RouterTables.Name}_watch";

    private const string Table = $"ip {TableName}";

    /// <summary>Removes the table that <see cref="Look"/> creates.</summary>
    public const string Remove = $"nft delete table {Table} 2>/dev/null || :";

    /// <summary>Prints the trace; nothing if no packet was dropped.</summary>
    /// <param name="port">The node's VXLAN port.</param>
    public static string Look(uint port) => $$"""
        nft list chain ip {{RouterTables.Name}} taken_in >/dev/null 2>&1 || { {{Remove}}; exit 0; }
        nft list chain {{Table}} watched >/dev/null 2>&1 || nft -f - <<'E'
        table {{Table}} {
          counter begun { }
          counter passed { }
          chain watched { }
          chain first {
            type filter hook forward priority -400;
            iifname "so-up" ct state new jump watched
            oifname "so-up" ct state new jump watched
          }
          chain last {
            type filter hook forward priority 400;
            iifname "so-up" ct state new counter name passed
            oifname "so-up" ct state new counter name passed
          }
          chain first_of_nodes {
            type nat hook prerouting priority -160;
            fib daddr type local udp dport {{port}} jump watched
          }
          chain last_of_nodes {
            type nat hook input priority 90;
            udp dport {{port}} counter name passed
          }
        }
        E
        watch() { printf 'flush chain {{Table}} watched\nadd rule {{Table}} watched counter name begun%s\n' "$1" | nft -f -; }
        watch
        set -- $(nft reset counters table {{Table}} | sed -n 's/.*packets \([0-9]*\).*/\1/p')
        [ "$1" -gt "$2" ] || exit 0
        watch ' limit rate 5/second meta nftrace set 1'
        timeout 8 stdbuf -oL nft monitor trace || :
        watch

        """;
}

namespace SwarmOrleans.Agent.Networks;

/// <summary>Scripts for the host's iptables FORWARD chain, whose policy Docker sets to DROP. Pure.</summary>
internal static class ForwardRules
{
    private static readonly string[] RoutingMesh = ["-o so-up -m conntrack --ctstate DNAT,ESTABLISHED,RELATED", "-i so-up -m conntrack --ctstate ESTABLISHED,RELATED"];

    // Version 0.1.0 has put these before DOCKER-USER, and they last until a reboot.
    private static readonly string[] Outdated = ["-i so-up", "-o so-up"];

    public static string Remove => Delete([.. RoutingMesh, .. Outdated]);

    /// <summary>Fails if the kernel lacks the rules' matches. For a temporary network namespace.</summary>
    public static string Probe => ForEach(RoutingMesh.Take(1), "iptables -w -A FORWARD $rule");

    /// <summary>Inserts missing rules directly after the jump to DOCKER-USER, so that the operator's rules come first.</summary>
    public static string Ensure => ForEach(RoutingMesh, """
        iptables -w -C FORWARD $rule 2>/dev/null || { at=$(iptables -w -S FORWARD | sed -n '/-j DOCKER-USER$/{=;q}'); iptables -w -I FORWARD ${at:-1} $rule; }
        """);

    public static string Restore => Ensure + Delete(Outdated);

    private static string Delete(IEnumerable<string> matches) => ForEach(matches, "while iptables -w -D FORWARD $rule 2>/dev/null; do :; done");

    private static string ForEach(IEnumerable<string> matches, string command) => $"""
        ! command -v iptables >/dev/null || for match in '{string.Join("' '", matches)}'; do
          rule="$match -m comment --comment swarmorleans -j ACCEPT"
          {command}
        done

        """;
}

namespace SwarmOrleans.Agent.Networks;

/// <summary>Scripts for the host's iptables FORWARD chain, whose policy Docker sets to DROP. Pure.</summary>
internal static class ForwardRules
{
    private static readonly string[] RoutingMesh = ["-o so-up -m conntrack --ctstate DNAT,ESTABLISHED,RELATED", "-i so-up -m conntrack --ctstate ESTABLISHED,RELATED"];
    private static readonly string[] All = [.. RoutingMesh, .. MacvlanRouting.ReleasedForwardRules];

    public static string Remove => Delete(All);

    /// <summary>Fails if the kernel lacks the rules' matches. For a temporary network namespace.</summary>
    public static string Probe => ForEach(RoutingMesh.Take(1), "iptables -w -A FORWARD $rule");

    /// <summary>Inserts missing rules directly after the jump to DOCKER-USER, so that the operator's rules come first.</summary>
    public static string Ensure(RouterSelf self) => ForEach(Needed(self), """
        iptables -w -C FORWARD $rule 2>/dev/null || { at=$(iptables -w -S FORWARD | sed -n '/-j DOCKER-USER$/{=;q}'); iptables -w -I FORWARD ${at:-1} $rule; }
        """);

    public static string Restore(RouterSelf self) => Ensure(self) + Delete(All.Except(Needed(self)));

    private static string[] Needed(RouterSelf self) => self.IsMacvlan ? [.. RoutingMesh, MacvlanRouting.OutboundForwardRule] : RoutingMesh;

    private static string Delete(IEnumerable<string> matches) => ForEach(matches, "while iptables -w -D FORWARD $rule 2>/dev/null; do :; done");

    private static string ForEach(IEnumerable<string> matches, string command) => $"""
        ! command -v iptables >/dev/null || for match in '{string.Join("' '", matches)}'; do
          rule="$match -m comment --comment swarmorleans -j ACCEPT"
          {command}
        done

        """;
}

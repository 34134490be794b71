using SwarmOrleans.Lab.Hosts;

namespace SwarmOrleans.Lab.Engines;

/// <summary>Gives a host's docker command buildx. Without it, builds use the classic builder.</summary>
public static class Buildx
{
    public const string Program = "docker-buildx";

    public static Task InstallAsync(Host host) => host.RunAsync(
        "sh", "-ec", "mkdir -p ~/.docker/cli-plugins; ln -s \"$0\" ~/.docker/cli-plugins/", Tools.Find(Program)!);

    /// <summary>Selects a builder that cannot see the engine's images, as in CI: that of a second engine.</summary>
    public static Task SelectOutsideBuilderAsync(Host host) => host.RunAsync("sh", "-ec", """
        echo '{"features": {"containerd-snapshotter": true}, "bridge": "none", "iptables": false, "ip6tables": false}' \
          > /run/second.json
        second=unix:///run/second.sock
        setsid -f dockerd --config-file /run/second.json -H $second --pidfile /run/second.pid \
          --data-root /var/lib/second --exec-root /run/second > /run/second.log 2>&1 < /dev/null
        DOCKER_HOST=$second setsid -f busybox nc -ll -p 1234 -e docker buildx --builder default dial-stdio \
          > /dev/null 2>&1 < /dev/null
        timeout 90 sh -c "until docker -H $second version > /dev/null 2>&1; do sleep 0.3; done"
        docker buildx create --name ci --driver remote --use --bootstrap tcp://127.0.0.1:1234
        """);
}

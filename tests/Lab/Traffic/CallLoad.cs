using System.Globalization;
using SwarmOrleans.Lab.Hosts;

namespace SwarmOrleans.Lab.Traffic;

/// <summary>One call on a new connection.</summary>
/// <param name="Start">In seconds of <see cref="CallLoad.Now"/>.</param>
/// <param name="Seconds">Its duration.</param>
/// <param name="Error">Empty if it has succeeded.</param>
public sealed record WgetCall(double Start, double Seconds, string Error)
{
    public bool HasFailed => Error.Length > 0;
}

/// <summary>Runs busybox's wget five times a second, on a host or in a container, for at most 20 minutes.</summary>
public sealed class CallLoad
{
    private const string Script = """
        stop=$1 timeout=$2 arguments=$3
        first() { busybox nslookup -type=a "$1" | busybox sed -n '/^Name:/{n;s/^Address: //p;q}'; }
        left=6000
        while [ ! -e "$stop" ] && [ $((left -= 1)) -gt 0 ]; do
          (
            read -r start _ < /proc/uptime
            error=$(eval "busybox timeout $timeout busybox wget -qO /dev/null $arguments" 2>&1) || error="$? $error"
            read -r end _ < /proc/uptime
            echo $start $end $error
          ) &
          busybox usleep 200000
        done
        wait
        """;

    private readonly Func<string[], Task<string>> _run;
    private readonly string _stopFile = $"/dev/shm/stop-{Guid.NewGuid():N}";
    private readonly Task<string> _output;

    /// <param name="host">Where it runs.</param>
    /// <param name="container">A container of that host; null for the host itself.</param>
    /// <param name="timeoutSeconds">Of each call.</param>
    /// <param name="arguments">
    /// Those of wget, for the shell. <c>$(first NAME)</c> is the first address in the DNS answer, which glibc sorts.
    /// </param>
    public CallLoad(Host host, string? container, int timeoutSeconds, string arguments)
    {
        _run = container is null
            ? words => host.RunAsync("busybox", words)
            : words => host.Engine.DockerAsync(["exec", container, "busybox", .. words]);
        _output = _run(["sh", "-c", Script, "sh", _stopFile, $"{timeoutSeconds}", arguments]);
    }

    /// <summary>The seconds since this machine booted, which are the same on all hosts.</summary>
    public static double Now => Number(File.ReadAllText("/proc/uptime").Split(' ')[0]);

    /// <summary>Waits for the calls that have begun, and returns all.</summary>
    public async Task<List<WgetCall>> StopAsync()
    {
        await _run(["touch", _stopFile]);
        var calls = new List<WgetCall>();
        foreach (var words in (await _output).Lines().Select(line => line.Split(' ')))
        {
            var start = Number(words[0]);
            calls.Add(new WgetCall(start, Number(words[1]) - start, string.Join(' ', words[2..])));
        }

        return calls;
    }

    private static double Number(string text) => double.Parse(text, CultureInfo.InvariantCulture);
}

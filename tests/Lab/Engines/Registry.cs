using System.Text;
using SwarmOrleans.Lab.Hosts;

namespace SwarmOrleans.Lab.Engines;

/// <summary>A private image registry on a host's loopback, which engines reach without TLS. It needs a login.</summary>
public sealed class Registry : IAsyncDisposable
{
    /// <summary>The program, from the Debian package of that name.</summary>
    public const string Program = "docker-registry";

    public const string Address = "127.0.0.1:5000";

    // The user "user" with the password "pass", as htpasswd -B writes it.
    private const string Users = "user:$2b$04$abcdefghijklmnopqrstuufznL8bkzdtHwLhca4To/v9Lo9bA7fR6\n";

    private const string Settings = $$"""
        version: 0.1
        storage: {filesystem: {rootdirectory: {{Host.Home}}/registry/images}, delete: {enabled: true} }
        http: {addr: "{{Address}}"}
        auth: {htpasswd: {realm: test, path: {{Host.Home}}/registry/htpasswd} }
        """;

    private readonly Host _host;
    private readonly HostProcess _process;

    private Registry(Host host, HostProcess process)
    {
        _host = host;
        _process = process;
    }

    /// <summary>The value of DOCKER_CONFIG that has the login.</summary>
    public static string LoginDirectory => $"{Host.Home}/registry/login";

    /// <summary>The login, as Docker's clients pass it on.</summary>
    public static string Credentials { get; } = Convert
        .ToBase64String(Encoding.UTF8.GetBytes("""{"username":"user","password":"pass"}"""))
        .Replace('+', '-')
        .Replace('/', '_');

    public static async Task<Registry> StartAsync(Host host)
    {
        await host.WriteAsync("registry/htpasswd", Users);
        await host.WriteAsync("registry/config.yml", Settings);
        var process = await host.StartAsync("registry", Program, "serve", "registry/config.yml");
        string[] login = ["--config", LoginDirectory, "login", "-u", "user", "-p", "pass", Address];
        await Wait.UntilAsync("the registry answers", async () => await host.Engine.DockerAsync(login) != "");
        return new Registry(host, process);
    }

    /// <summary>Pushes an image of the host's engine, whose name begins with <see cref="Address"/>.</summary>
    public Task PushAsync(string image) => _host.Engine.DockerAsync("--config", LoginDirectory, "push", image);

    public Task StopAsync() => _process.StopAsync();

    public async ValueTask DisposeAsync() => await StopAsync();
}

using System.Runtime.InteropServices;

namespace SwarmOrleans.Cli.Contexts;

/// <summary>
/// On Linux, .NET parses all of the system's CA certificates before its first TLS connection, which takes longer than
/// most commands. A context trusts only its swarm's CA.
/// </summary>
internal static partial class SystemCertificates
{
    /// <summary>Hides them from this process, but not from those that it starts. Call it before any thread.</summary>
    public static void SkipIfUnused(string[] arguments)
    {
        var exportsTraces = Environment.GetEnvironmentVariable("OTEL_EXPORTER_OTLP_ENDPOINT") is { Length: > 0 };
        if (!OperatingSystem.IsLinux() || exportsTraces || MayDownload(arguments))
        {
            return;
        }

        foreach (var name in (string[])["SSL_CERT_FILE", "SSL_CERT_DIR"])
        {
            // From its first change on, .NET keeps a copy of the environment, and gives that to child processes.
            Environment.SetEnvironmentVariable(name, Environment.GetEnvironmentVariable(name));
            _ = SetNativeVariable(name, "/dev/null", overwrite: 1);
        }
    }

    /// <summary>Without <c>--package</c>, "node add" and "node replace" use the URL that the context has.</summary>
    public static bool MayDownload(string[] arguments) => Array.Exists(
        arguments, word => word is "add" or "replace" || word.StartsWith("--package", StringComparison.Ordinal));

    [LibraryImport("libc", EntryPoint = "setenv", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int SetNativeVariable(string name, string value, int overwrite);
}

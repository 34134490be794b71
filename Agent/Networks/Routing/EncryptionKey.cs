using Google.Protobuf;
using Microsoft.Extensions.Logging;

namespace SwarmOrleans.Agent.Networks;

/// <summary>The node's WireGuard key.</summary>
internal static partial class EncryptionKey
{
    private const int Size = 32;

    /// <summary>The public key; empty on a node that cannot encrypt, which the log explains.</summary>
    public static async Task<ByteString> FindAsync(string keyFile, IShell shell, ILogger logger)
    {
        try
        {
            Directory.CreateDirectory(Path.GetDirectoryName(keyFile)!);
            var printed = await shell.RunAsync(Tunnels.Key, CancellationToken.None);
            var key = ByteString.FromBase64(printed.Trim());
            return key.Length == Size ? key : throw new NetworkException($"{keyFile} does not contain a WireGuard key");
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or FormatException)
        {
            LogRefusal(logger, e.Message);
            return ByteString.Empty;
        }
    }

    [LoggerMessage(6305, LogLevel.Information, "encrypted networks are unavailable on this node: {Reason}")]
    private static partial void LogRefusal(ILogger logger, string reason);
}

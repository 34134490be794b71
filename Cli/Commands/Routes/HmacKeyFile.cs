using System.Buffers.Text;
using Google.Protobuf;
using SwarmOrleans.Cli.Platform;
using SwarmOrleans.Compose.Grammars;

namespace SwarmOrleans.Cli.Commands.Routes;

/// <summary>Reads a binding's key. No error quotes the file's name, which may be the key itself by mistake.</summary>
internal static class HmacKeyFile
{
    public const string Flag = "--acme-eab-key-file";

    private const int MaxLength = 4096;

    /// <summary>CAs show the key in base64url or base64, with or without padding.</summary>
    /// <exception cref="CommandException">The file cannot be read, or holds something else.</exception>
    public static ByteString Read(string file, Func<Stream> openInput)
    {
        var text = ReadText(file, openInput);
        var encoded = text.Trim().Replace('+', '-').Replace('/', '_');
        if (text.Length > MaxLength || !Base64Url.IsValid(encoded, out var length) || length == 0)
        {
            throw new CommandException($"{Flag}: the file must hold the HMAC key in base64url, and nothing else");
        }

        return ByteString.CopyFrom(Base64Url.DecodeFromChars(encoded));
    }

    private static string ReadText(string file, Func<Stream> openInput)
    {
        try
        {
            using var input = file == "-" ? openInput() : File.OpenRead(file);
            return TextFiles.Read(Flag, "the file", input, MaxLength + 1);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or ArgumentException)
        {
            var reason = e is UnauthorizedAccessException ? "access is denied" : "it does not exist or is unreadable";
            throw new CommandException($"{Flag}: cannot read the file: {reason}; pass a path, or - for standard input");
        }
    }
}

using Microsoft.Win32.SafeHandles;

namespace SwarmOrleans.Cli.Platform;

/// <summary>Standard input and output as plain bytes.</summary>
internal static class StandardStreams
{
    /// <summary>Console's own stream reads a Unix terminal line by line.</summary>
    public static Stream OpenInput() => OperatingSystem.IsWindows() || Console.IsInputRedirected ? Console.OpenStandardInput() : Open(0, FileAccess.Read);

    /// <summary>Console's own stream hides a broken pipe, while a FileStream would not advance the offset of a file that the shell shares.</summary>
    public static Stream OpenOutput() => !OperatingSystem.IsWindows() && Open(1, FileAccess.Write) is { CanSeek: false } pipe ? pipe : Console.OpenStandardOutput();

    /// <summary>Writes on the caller's thread, which saves a thread switch per chunk.</summary>
    public static Contracts.ByteSink SinkOf(Stream stream) => (data, _) =>
    {
        stream.Write(data.Span);
        return default;
    };

    private static FileStream Open(int descriptor, FileAccess access) => new(new SafeFileHandle(descriptor, ownsHandle: false), access, bufferSize: 0);
}

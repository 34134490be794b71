using System.Runtime.InteropServices;
using System.Text;

namespace SwarmOrleans.Cli.Platform;

/// <summary>Keeps the user's terminal in raw mode until disposed, so that every key reaches the task.</summary>
internal sealed partial class RawTerminal : IDisposable
{
    // More than struct termios has on any system. Only libc looks inside.
    private const int TermiosBytes = 256;
    private const uint ProcessedLineEchoInput = 0x7, VirtualTerminalInput = 0x200, VirtualTerminalOutput = 0x4;

    private readonly Action _restore = OperatingSystem.IsWindows() ? EnterOnWindows() : EnterOnUnix();

    public void Dispose() => _restore();

    /// <summary>The classic Windows console prints escape sequences as text unless a program enables them.</summary>
    public static void EnableEscapeSequences()
    {
        if (!OperatingSystem.IsWindows())
        {
            return;
        }

        ReadOnlySpan<int> outputAndError = [-11, -12];
        foreach (var stream in outputAndError)
        {
            var handle = GetStdHandle(stream);
            if (GetConsoleMode(handle, out var mode) != 0)
            {
                _ = SetConsoleMode(handle, mode | VirtualTerminalOutput);
            }
        }
    }

    private static Action EnterOnUnix()
    {
        var saved = new byte[TermiosBytes];
        var raw = GetAttributes(0, saved) == 0 ? saved.ToArray() : throw new CommandException("cannot read the terminal's settings");
        MakeRaw(raw);
        _ = SetAttributes(0, 0, raw);
        return () => _ = SetAttributes(0, 0, saved);
    }

    private static Action EnterOnWindows()
    {
        var encodings = (Console.InputEncoding, Console.OutputEncoding);
        Console.InputEncoding = Console.OutputEncoding = new UTF8Encoding(false);
        return SetMode(-10, mode => (mode & ~ProcessedLineEchoInput) | VirtualTerminalInput) + SetMode(-11, mode => mode | VirtualTerminalOutput)
            + (() => (Console.InputEncoding, Console.OutputEncoding) = encodings);

        static Action SetMode(int stream, Func<uint, uint> change) => GetStdHandle(stream) is var handle && GetConsoleMode(handle, out var saved) != 0 && SetConsoleMode(handle, change(saved)) != 0
            ? () => _ = SetConsoleMode(handle, saved)
            : () => { };
    }

    [LibraryImport("libc", EntryPoint = "tcgetattr")]
    private static partial int GetAttributes(int descriptor, Span<byte> termios);

    [LibraryImport("libc", EntryPoint = "tcsetattr")]
    private static partial int SetAttributes(int descriptor, int when, ReadOnlySpan<byte> termios);

    [LibraryImport("libc", EntryPoint = "cfmakeraw")]
    private static partial void MakeRaw(Span<byte> termios);

    [LibraryImport("kernel32")]
    private static partial nint GetStdHandle(int stream);

    [LibraryImport("kernel32")]
    private static partial int GetConsoleMode(nint handle, out uint mode);

    [LibraryImport("kernel32")]
    private static partial int SetConsoleMode(nint handle, uint mode);
}

using System.Text;
using System.Text.RegularExpressions;
using Docker.DotNet.Models;

namespace SwarmOrleans.Agent.Docker;

/// <summary>The output of a failed health check, as a task's status has it. Pure.</summary>
internal static partial class HealthCheckOutput
{
    private const int MaxBytes = 1024;

    /// <summary>Empty unless the container's last check has failed.</summary>
    public static string Of(ContainerInspectResponse container) =>
        container.State?.Health?.Log is [.., { ExitCode: not 0 } last] ? EndOf(last.Output ?? "") : "";

    /// <summary>The end of the text, on one line, without colours and control characters.</summary>
    public static string EndOf(string text)
    {
        var line = Gaps().Replace(WithoutColours(text), " ").Trim();
        var bytes = Encoding.UTF8.GetBytes(line);
        var start = Math.Max(0, bytes.Length - MaxBytes);
        while (start < bytes.Length && IsContinuation(bytes[start]))
        {
            start++;
        }

        return Encoding.UTF8.GetString(bytes.AsSpan(start));
    }

    public static string WithoutColours(string text) => EscapeSequences().Replace(text, "");

    private static bool IsContinuation(byte value) => (value & 0xC0) == 0x80;

    [GeneratedRegex(@"\e\[[0-9;?]*[A-Za-z]")]
    private static partial Regex EscapeSequences();

    [GeneratedRegex(@"[\s\p{Cc}\p{Cf}]+")]
    private static partial Regex Gaps();
}

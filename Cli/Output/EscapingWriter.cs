using System.Text;

namespace SwarmOrleans.Cli.Output;

/// <summary>Escapes control characters in everything that a command prints.</summary>
internal sealed class EscapingWriter(TextWriter raw) : TextWriter
{
    /// <summary>The underlying writer, for cursor movement and for data that must stay exact.</summary>
    public TextWriter Raw => raw;

    /// <summary>The width that tables must fit; null for the complete tables that a pipe gets.</summary>
    public int? TableWidth { get; set; }

    public override Encoding Encoding => raw.Encoding;

    public override void Write(char value) => Write(value.ToString());

    public override void Write(char[] buffer, int index, int count) => Write(new string(buffer, index, count));

    public override void Write(string? value) => raw.Write(ControlCharacters.Escape(value ?? ""));

    public override void WriteLine() => raw.WriteLine();

    public override void WriteLine(string? value) => raw.WriteLine(ControlCharacters.Escape(value ?? ""));

    public override void Flush() => raw.Flush();
}

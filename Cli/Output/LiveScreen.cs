using System.Text;
using SwarmOrleans.Cli.Platform;

namespace SwarmOrleans.Cli.Output;

/// <summary>
/// The progress of every long command on a terminal: rows that are redrawn in place, below all other output. While it
/// is off, it draws nothing. Its lock orders the writes to the terminal.
/// </summary>
internal sealed class LiveScreen(TextWriter terminal, TimeProvider time)
{
    private static readonly TimeSpan FrameTime = TimeSpan.FromMilliseconds(200);

    private readonly Lock _lock = new();
    private readonly OrderedDictionary<string, LiveRow> _rows = [];
    private TerminalInfo? _info;
    private ITimer? _timer;
    private int _height;
    private bool _isInLine;

    public TextWriter Writer => terminal;

    public bool IsOn => _info is not null;

    public void TurnOn(TerminalInfo info) => _info = info;

    /// <summary>Adds or changes a row. The next frame shows it.</summary>
    public void Set(string name, string text, RowState state = RowState.Working)
    {
        if (!IsOn)
        {
            return;
        }

        lock (_lock)
        {
            var old = _rows.GetValueOrDefault(name);
            var row = new LiveRow(name, text, state, old?.Began ?? time.GetTimestamp());
            _rows[name] = state is RowState.Done or RowState.Failed
                ? row with { Ended = old?.Ended ?? time.GetTimestamp() }
                : row;
            _timer ??= time.CreateTimer(_ => Redraw(), null, FrameTime, FrameTime);
        }
    }

    public void Remove(string name)
    {
        lock (_lock)
        {
            if (_rows.Remove(name))
            {
                Redraw();
            }
        }
    }

    /// <summary>Leaves the rows on the screen as ordinary lines.</summary>
    public void Finish()
    {
        lock (_lock)
        {
            _timer?.Dispose();
            _timer = null;
            Replace(LinesOf(_rows.Values.Where(row => row.State != RowState.Detail)));
            _rows.Clear();
            _height = 0;
        }
    }

    /// <summary>A writer to the same terminal, whose text stays above the rows.</summary>
    public TextWriter Above(TextWriter writer) => new AboveWriter(this, writer);

    private void Redraw()
    {
        lock (_lock)
        {
            if (_isInLine)
            {
                return;
            }

            // Lines that have scrolled away could not be written over.
            var room = Math.Max(2, _info!.Height - 2);
            var lines = LinesOf(_rows.Values);
            if (lines.Count > room)
            {
                var openFirst = LinesOf(_rows.Values.OrderBy(row => row.State == RowState.Done));
                lines = [.. openFirst.Take(room - 1), $"and {lines.Count - room + 1} more lines"];
            }

            Replace(lines);
        }
    }

    private List<string> LinesOf(IEnumerable<LiveRow> rows)
    {
        var nameWidth = rows.Select(row => row.Name.Length).DefaultIfEmpty().Max();
        var hasUnicode = IsOn && terminal.Encoding.WebName.StartsWith("utf", StringComparison.Ordinal);
        return [.. rows.SelectMany(row => row.Render(_info!, nameWidth, hasUnicode, time))];
    }

    private void Replace(List<string> lines)
    {
        if (_height + lines.Count == 0)
        {
            return;
        }

        // It erases line by line, since tmux would save a cleared screen in its history. Without automatic wrapping, a
        // line of wide characters cannot upset the count.
        var erase = string.Concat(Enumerable.Repeat("\e[1A\e[2K", _height));
        var text = string.Concat(lines.Select(line => line + terminal.NewLine));
        _height = lines.Count;
        try
        {
            terminal.Write($"\r\e[2K{erase}\e[?7l{text}\e[?7h");
        }
        catch (IOException)
        {
            // A terminal that has gone must not end the work.
        }
    }

    private sealed class AboveWriter(LiveScreen screen, TextWriter writer) : TextWriter
    {
        public override Encoding Encoding => writer.Encoding;

        public override void Write(char value) => Write(value.ToString());

        public override void Write(char[] buffer, int index, int count) => Write(new string(buffer, index, count));

        public override void WriteLine() => Write(writer.NewLine);

        public override void WriteLine(string? value) => Write(value + writer.NewLine);

        public override Task WriteAsync(string? value)
        {
            Write(value);
            return Task.CompletedTask;
        }

        public override void Flush() => writer.Flush();

        public override void Write(string? value)
        {
            if (!screen.IsOn || string.IsNullOrEmpty(value))
            {
                writer.Write(value);
                return;
            }

            lock (screen._lock)
            {
                screen.Replace([]);
                writer.Write(value);
                screen._isInLine = !value.EndsWith('\n');
            }
        }
    }
}

using SwarmOrleans.Cli.Contexts;
using SwarmOrleans.Cli.Output;
using SwarmOrleans.Contracts;
using SwarmOrleans.Utilities.Texts;

namespace SwarmOrleans.Cli.Commands.Images;

/// <summary>Shows an upload: on a terminal in one changing line, elsewhere in a line every few seconds.</summary>
internal sealed class PushProgress(GlobalOptions globals, TimeProvider time)
{
    private readonly Lock _lock = new();
    private long _shownAt = time.GetTimestamp();
    private long _done;

    /// <summary>The bytes that all uploads have sent, before compression.</summary>
    public long Sent { get; private set; }

    /// <summary>The name of its row on a terminal.</summary>
    public string Image { get; set; } = "";

    private TimeSpan Interval => TimeSpan.FromSeconds(globals.Live.IsOn ? 0.2 : 5);

    public void Begin(ImageBlob blob, long resumed)
    {
        _done = resumed;
        if (resumed > 0)
        {
            globals.Error.WriteLine(
                $"{ImageManifest.Abbreviate(blob.Digest)}: resuming after {ByteSize.Format(resumed)}");
        }
    }

    public void Advance(ImageBlob blob, int bytes)
    {
        lock (_lock)
        {
            (_done, Sent) = (_done + bytes, Sent + bytes);
            if (time.GetElapsedTime(_shownAt) >= Interval)
            {
                _shownAt = time.GetTimestamp();
                Show(blob, $"{ByteSize.Format(_done)} of {ByteSize.Format(blob.Size)}");
            }
        }
    }

    public void End(ImageBlob blob) => Show(blob, $"uploaded {ByteSize.Format(blob.Size)}");

    private void Show(ImageBlob blob, string text)
    {
        var line = $"{ImageManifest.Abbreviate(blob.Digest)}: {text}";
        if (globals.Live.IsOn)
        {
            globals.Live.Set(Image, $"pushing {line}", RowState.Detail);
        }
        else
        {
            globals.Error.WriteLine(line);
        }
    }
}

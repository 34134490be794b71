namespace SwarmOrleans.Web.Live;

/// <summary>A single-range text diff. Most page updates change only a few characters.</summary>
/// <param name="From">Characters that both begin with.</param>
/// <param name="Cut">Characters that go.</param>
/// <param name="Text">What comes in their place.</param>
internal readonly record struct Splice(int From, int Cut, string Text)
{
    public static Splice Between(string old, string next)
    {
        var from = old.AsSpan().CommonPrefixLength(next);
        var (oldEnd, nextEnd) = (old.Length, next.Length);
        while (oldEnd > from && nextEnd > from && old[oldEnd - 1] == next[nextEnd - 1])
        {
            oldEnd--;
            nextEnd--;
        }

        // Half of a character outside the first plane is no text.
        from -= from > 0 && char.IsHighSurrogate(next[from - 1]) ? 1 : 0;
        (oldEnd, nextEnd) = nextEnd < next.Length && char.IsLowSurrogate(next[nextEnd]) ? (oldEnd + 1, nextEnd + 1) : (oldEnd, nextEnd);
        return new Splice(from, oldEnd - from, next[from..nextEnd]);
    }
}

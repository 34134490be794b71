using CsCheck;
using SwarmOrleans.Web.Live;

namespace SwarmOrleans.Tests.Unit.Web.Live;

/// <summary>Changes of a page's text.</summary>
public sealed class SpliceTests
{
    [Fact]
    public void Splice_MakesTheNewTextOfTheOld_AndHasWholeCharacters()
    {
        // Both halves of these characters are shared with others.
        string[] parts = ["a", "b", "<i>", "\U0001F600", "\U0001F601", "\U0001FA00"];
        var text = Gen.Int[0, parts.Length - 1].Array[0, 12].Select(picked => string.Concat(picked.Select(i => parts[i])));

        Gen.Select(text, text).Seeded().Sample((old, next) =>
        {
            var change = Splice.Between(old, next);
            return old[..change.From] + change.Text + old[(change.From + change.Cut)..] == next
                && (change.Text.Length == 0 || !(char.IsLowSurrogate(change.Text[0]) || char.IsHighSurrogate(change.Text[^1])));
        });
    }
}

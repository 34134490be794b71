using SwarmOrleans.Compose.Variables;

namespace SwarmOrleans.Tests.Unit.Compose;

public sealed class InterpolationTests
{
    private static readonly Dictionary<string, string> Set = new() { ["A"] = "a", ["EMPTY"] = "" };

    [Theory]
    [InlineData("plain", "plain")]
    [InlineData("$A ${A}", "a a")]
    [InlineData("$$A $${A}", "$A ${A}")]
    [InlineData("${NONE}", "")]
    [InlineData("${NONE:-b}${EMPTY:-b}${A:-b}", "bba")]
    [InlineData("${NONE-b}${EMPTY-b}${A-b}", "ba")]
    [InlineData("${NONE:+b}${EMPTY:+b}${A:+b}", "b")]
    [InlineData("${NONE+b}${EMPTY+b}${A+b}", "bb")]
    [InlineData("${NONE:-${A}-${NONE:-x}}", "a-x")]
    [InlineData("${A:?needed}", "a")]
    [InlineData("${NONE:-$2y$05$x}", "$2y$05$x")]
    [InlineData("$A-b/c", "a")]
    [InlineData("$NONE-b/c", "b/c")]
    [InlineData("{$A-b}/c", "{a}/c")]
    [InlineData("x$2y$05$NONE/x", "x2y05/x")]
    public void Variables_ArePutIn(string text, string expected) => Assert.Equal(expected, New().Apply(text));

    [Theory]
    [InlineData("${NONE:?give one}", "the variable NONE must be set: give one")]
    [InlineData("${EMPTY:?}", "the variable EMPTY must be set")]
    [InlineData("cost: 5$", "\"cost: 5$\" has invalid interpolation syntax; write $$ for a dollar sign")]
    [InlineData("${A", "\"${A\" has invalid interpolation syntax; write $$ for a dollar sign")]
    [InlineData("${1}", "\"${1}\" has invalid interpolation syntax; write $$ for a dollar sign")]
    public void BadUse_IsRefused(string text, string message) => Assert.Equal(message, Assert.Throws<FormatException>(() => New().Apply(text)).Message);

    private static Interpolation New() => new(name => Set.GetValueOrDefault(name));
}

using SwarmOrleans.Utilities.Texts;

namespace SwarmOrleans.Tests.Unit.Utilities.Texts;

public sealed class ByteSizeTests
{
    [Theory]
    [InlineData(1023, "1023 bytes")]
    [InlineData(1536, "1.5 KiB")]
    [InlineData(512 << 20, "512 MiB")]
    [InlineData(5L << 28, "1.25 GiB")]
    public void Size_HasTheLargestUnitThatFits(long bytes, string text) => Assert.Equal(text, ByteSize.Format(bytes));
}

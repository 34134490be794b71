using System.Text;
using SwarmOrleans.Compose.Grammars;
using SwarmOrleans.Contracts;
using Propagation = SwarmOrleans.Contracts.Mount.Types.BindOptions.Types.Propagation;

namespace SwarmOrleans.Tests.Unit.CommandLine;

/// <summary>Values of flags, as people write them.</summary>
public sealed class GrammarTests
{
    [Theory]
    [InlineData("0", 0, 0)]
    [InlineData("1h30m", 5400, 0)]
    [InlineData("1.5s", 1, 500_000_000)]
    [InlineData(".5s", 0, 500_000_000)]
    [InlineData("+2ms", 0, 2_000_000)]
    [InlineData("-1m0.25s", -60, -250_000_000)]
    [InlineData("3us2ns", 0, 3002)]
    [InlineData("7µs", 0, 7000)]
    public void Durations_AreGos(string text, long seconds, int nanos)
    {
        var parsed = Durations.Parse("--x", text);
        Assert.Equal((seconds, nanos), (parsed.Seconds, parsed.Nanos));
    }

    [Theory]
    [InlineData("5")]
    [InlineData("s")]
    [InlineData("1 s")]
    [InlineData("1d")]
    [InlineData("1s ")]
    [InlineData("99999999999999999999999999999999h")]
    public void BadDurations_AreRefused(string text) => Refused(() => Durations.Parse("--x", text), $"--x: \"{text}\" is ");

    [Theory]
    [InlineData("10", 10)]
    [InlineData("1k", 1024)]
    [InlineData("1.5 GiB", 3L << 29)]
    [InlineData("2MB", 2L << 20)]
    [InlineData("1p", 1L << 50)]
    [InlineData("7b", 7)]
    public void Sizes_HaveUnitsOf1024(string text, long bytes) => Assert.Equal(bytes, Sizes.Parse("--x", text));

    [Theory]
    [InlineData("")]
    [InlineData("-5m")]
    [InlineData("5x")]
    [InlineData("5bb")]
    [InlineData("1.2.3m")]
    [InlineData("9000p")]
    public void BadSizes_AreRefused(string text) => Refused(() => Sizes.Parse("--x", text), $"--x: \"{text}\" is ");

    [Theory]
    [InlineData("2030-01-01T02:00:00+02:00", 1893456000, 0)]
    [InlineData("2029-12-31T18:30:00.5-05:30", 1893456000, 500_000_000)]
    [InlineData("2030-01-01T00:00:00Z", 1893456000, 0)]
    [InlineData("1893456000.000000007", 1893456000, 7)]
    [InlineData("0", 0, 0)]
    [InlineData("10m", 1893455400, 0)]
    public void Moments_MayHaveOffsets(string text, long seconds, int nanos)
    {
        var parsed = Timestamps.Parse("--since", text, DateTimeOffset.FromUnixTimeSeconds(1893456000));
        Assert.Equal((seconds, nanos), (parsed.Seconds, parsed.Nanos));
    }

    [Theory]
    [InlineData("80", "0:80/Tcp")]
    [InlineData("8080:80/UDP", "8080:80/Udp")]
    [InlineData("0:80", "0:80/Tcp")]
    [InlineData("8000-8002:80-82", "8000:80/Tcp 8001:81/Tcp 8002:82/Tcp")]
    [InlineData("8000-8001:80/sctp", "8000:80/Sctp 8001:80/Sctp")]
    [InlineData("published=8080,\"target=80\",mode=host", "8080:80/Tcp")]
    public void Ports_MayBeRanges(string text, string expected) =>
        Assert.Equal(expected, string.Join(' ', Ports.Parse("--publish", text).Select(p => $"{p.PublishedPort}:{p.TargetPort}/{p.Protocol}")));

    [Theory]
    [InlineData("127.1:80:80", "is not an IP address")]
    [InlineData("80-82:80-81", "different lengths")]
    [InlineData("82-80", "is a descending port range")]
    [InlineData("0", "between 1 and 65535")]
    [InlineData("65536", "is not a port")]
    [InlineData("published=80", "has no target")]
    public void BadPorts_AreRefused(string text, string message) => Refused(() => Ports.Parse("--publish", text), message);

    [Fact]
    public void Mounts_HaveAllOptions()
    {
        var nfs = Mounts.Parse("--mount", "type=volume,src=data,dst=/data,volume-driver=local,volume-opt=type=nfs,\"volume-opt=o=addr=10.0.0.1,rw\",volume-nocopy,volume-subpath=a/b,volume-label=x=y");
        Assert.Equal("addr=10.0.0.1,rw", nfs.VolumeOptions.DriverConfig.Options["o"]);
        Assert.Equal((true, "a/b", "y"), (nfs.VolumeOptions.Nocopy, nfs.VolumeOptions.Subpath, nfs.VolumeOptions.Labels["x"]));
        var bind = Mounts.Parse("--mount", "type=bind,source=/a,target=/b,ro,bind-propagation=rslave,bind-recursive=writable,consistency=cached");
        Assert.Equal((true, Propagation.Rslave, true), (bind.Readonly, bind.BindOptions.Propagation, bind.BindOptions.Readonlynonrecursive));
        Assert.True(Mounts.Parse("--mount", "type=bind,source=/a,target=/b,bind-nonrecursive=1").BindOptions.Nonrecursive);
        var memory = Mounts.Parse("--mount", "type=tmpfs,destination=/m,tmpfs-size=1m,tmpfs-mode=1770").TmpfsOptions;
        Assert.Equal((1L << 20, 0x3f8U), (memory.SizeBytes, memory.Mode));
        Assert.False(Mounts.Parse("--mount", "target=/a,readonly=false").Readonly);
    }

    [Theory]
    [InlineData("type=bind,source=/a,target=/b,volume-nocopy", "has volume-… options, which a mount of type bind does not take")]
    [InlineData("target=/b,tmpfs-size=1m", "has tmpfs-… options")]
    [InlineData("target=/b,readonly=maybe", "must be true or false")]
    [InlineData("type=bind,source=/a,target=/b,bind-recursive=readonly", "requires readonly")]
    [InlineData("type=bind,source=/a,target=/b,bind-propagation=7", "is not a propagation")]
    [InlineData("type=tmpfs,target=/b,tmpfs-mode=9", "is not a file mode")]
    [InlineData("target=/b,\"source=a", "has an unterminated quote")]
    [InlineData("target=/b,source=\"a\"", "quote the whole field")]
    public void BadMounts_AreRefused(string text, string message) => Refused(() => Mounts.Parse("--mount", text), message);

    [Fact]
    public void CommandLines_AreTakenApartAsAShellDoes()
    {
        Assert.Equal(["a b", "c'd", "", "e f", "\\x"], ShellWords.Parse("--x", "'a b' \"c'd\"  '' e\\ f '\\x'"));
        Assert.Empty(ShellWords.Parse("--x", " "));
        Assert.Equal(["a", "b#", "e"], ShellWords.Parse("--x", "a b# #c 'd\ne"));
        Refused(() => ShellWords.Parse("--x", "a\\"), "ends with a backslash");
    }

    public static TheoryData<string, byte[]> Saved()
    {
        const string Text = "# comment\n\nA=1\n  B= two=2 \nQUOTED=\"x\"\nHOME_OF_TEST\nNOWHERE\nÄ=ö";
        var data = new TheoryData<string, byte[]>();
        foreach (var (name, encoding) in new (string, Encoding)[]
        {
            ("UTF-8", new UTF8Encoding(false)), ("UTF-8 with a mark", new UTF8Encoding(true)), ("UTF-16", Encoding.Unicode), ("UTF-16, big endian", Encoding.BigEndianUnicode), ("UTF-32", Encoding.UTF32),
        })
        {
            data.Add(name, [.. encoding.Preamble, .. encoding.GetBytes(Text)]);
            data.Add($"{name}, Windows line ends", [.. encoding.Preamble, .. encoding.GetBytes(Text.ReplaceLineEndings("\r\n"))]);
            data.Add($"{name}, old line ends", [.. encoding.Preamble, .. encoding.GetBytes(Text.ReplaceLineEndings("\r"))]);
        }

        return data;
    }

    [Theory]
    [MemberData(nameof(Saved))]
    public void EnvironmentFiles_AreReadHoweverTheyWereSaved(string name, byte[] bytes)
    {
        var variables = new Variables(n => n == "HOME_OF_TEST" ? "/home" : null).ParseFile("--env-file", name, TextFiles.Decode("--env-file", name, bytes));
        Assert.Equal(["A=1", "B= two=2 ", "QUOTED=\"x\"", "HOME_OF_TEST=/home", "Ä=ö"], variables);
    }

    [Fact]
    public void FilesThatCannotBeRead_AreNamedWithTheLine()
    {
        Refused(() => TextFiles.Decode("--env-file", "f", [.. "A=1\nB="u8, 0xe4]), "--env-file: \"f\" is not UTF-8 in line 2; save it as UTF-8");
        Refused(() => TextFiles.Decode("--env-file", "f", Encoding.Unicode.GetBytes("A=1")), "contains a NUL byte");
        Refused(() => TextFiles.Decode("--env-file", "f", [0xff, 0xfe, 0x00, 0xd8, 0x41, 0x00]), "\"f\" is not valid");
        Refused(() => new Variables(_ => null).ParseFile("--env-file", "f", "A=1\nB C=2").ToList(), "--env-file: \"B C=2\" in line 2 of f is not of the form");
    }

    [Fact]
    public void Variables_LaterOnesTakeThePlaceOfEarlierOnes() => Assert.Equal(["A=3", "B=2"], Variables.Merge(["A=1", "B=2", "A=3"]));

    private static void Refused(Func<object?> parse, string message) =>
        Assert.Contains(message, Assert.Throws<InvalidValueException>(() => parse()).Message, StringComparison.Ordinal);
}

using System.IO.Compression;
using SwarmOrleans.Agent.Abstractions;
using SwarmOrleans.Agent.Images;
using SwarmOrleans.Contracts;
using SwarmOrleans.Testing;

namespace SwarmOrleans.Tests.Unit.Images;

public sealed class UnpackedLayerTests : IBlobSource
{
    private static readonly byte[] SkippableFrame = [0x50, 0x2a, 0x4d, 0x18, 1, 0, 0, 0, 7];

    private byte[] _stored = [];

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("20.10.24+dfsg1", true)]
    [InlineData("23.0.0", false)]
    [InlineData("dev", false)]
    public void OnlyOlderEngines_NeedThem(string version, bool isNeeded) =>
        Assert.Equal(isNeeded, UnpackedLayers.AreNeededBy(version));

    [Theory]
    [InlineData(0)]
    [InlineData(400_001)]
    public async Task LayerOfSeveralFrames_IsServedAsItsContent(int offset)
    {
        byte[] half = [.. Archives.Layer(1, 1 << 18), .. new byte[1 << 20]];
        byte[] content = [.. half, .. half];
        var buffer = new byte[ZstandardEncoder.GetMaxCompressedLength(half.Length)];
        Assert.True(ZstandardEncoder.TryCompress(half, buffer, out var length));
        var frame = buffer[..length];
        _stored = [.. frame, .. SkippableFrame, .. frame];
        var layers = new UnpackedLayers(this);
        using var served = new MemoryStream();

        var layer = Assert.Single((await layers.DescribeAsync(Image(), Stop)).Layers);
        var request = new ReadBlobRequest { Blob = layer, Offset = offset };
        await layers.ReadAsync(request, data => served.WriteAsync(data, Stop).AsTask(), Stop);

        Assert.Equal(new ImageBlob { Digest = ImageManifest.DigestOf(content), Size = content.Length }, layer);
        Assert.Equal(content[offset..], served.ToArray());
    }

    [Theory]
    [InlineData("00000000000000000000")]
    [InlineData("28b52ffd009009000041")] // A frame with a window of 256 MiB.
    public async Task InvalidLayer_FailsThePull(string bytes)
    {
        _stored = Convert.FromHexString(bytes);
        var layers = new UnpackedLayers(this);

        var error = await Assert.ThrowsAsync<TaskException>(() => layers.DescribeAsync(Image(), Stop));

        Assert.Matches("must be valid zstd", error.Message);
    }

    async Task IBlobSource.ReadAsync(
        ReadBlobRequest request, Func<ReadOnlyMemory<byte>, Task> write, CancellationToken cancellationToken)
    {
        Assert.Equal(Image().Layers[0], request.Blob);
        foreach (var part in _stored.Skip((int)request.Offset).Chunk(1000))
        {
            await write(part);
        }
    }

    private StoredImage Image()
    {
        var layer = new ImageBlob { Digest = ImageManifest.DigestOf(_stored), Size = _stored.Length };
        layer.Compression = ImageBlob.Types.Compression.Zstd;
        return new StoredImage { Config = new ImageBlob(), Layers = { layer } };
    }
}

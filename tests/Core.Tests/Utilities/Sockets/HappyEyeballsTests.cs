using System.Net;
using System.Net.Sockets;
using System.Threading.Channels;
using Microsoft.Extensions.Time.Testing;
using SwarmOrleans.Utilities.Sockets;

namespace SwarmOrleans.Tests.Unit.Utilities.Sockets;

/// <summary>An attempt that a test does not end stands for an address that drops packets.</summary>
public sealed class HappyEyeballsTests
{
    private const string V6 = "2001:db8::1";
    private const string OtherV6 = "2001:db8::2";
    private const string V4 = "192.0.2.1";

    private readonly FakeTimeProvider _time = new();
    private readonly Channel<Attempt> _attempts = Channel.CreateUnbounded<Attempt>();
    private bool _ignoresCancellation;

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Fact]
    public async Task SilentIPv6_IsOvertakenByIPv4_BeforeItsOtherAddresses()
    {
        var connecting = ConnectAsync(Stop, V6, OtherV6, V4);
        var first = await NextAsync(V6);
        _time.Advance(HappyEyeballs.AttemptDelay - TimeSpan.FromMilliseconds(1));
        Assert.Equal(0, _attempts.Reader.Count);

        _time.Advance(TimeSpan.FromMilliseconds(1));
        var second = await NextAsync(V4);
        second.Succeed();

        Assert.Same(second, await connecting);
        Assert.True(first.Outcome.Task.IsCanceled);
        Assert.False(second.IsClosed);
        Assert.Equal(0, _attempts.Reader.Count);
    }

    [Fact]
    public async Task SlowAddress_StillWins_AfterTheNextHasFailed()
    {
        var connecting = ConnectAsync(Stop, V6, V4);
        var first = await NextAsync(V6);
        _time.Advance(HappyEyeballs.AttemptDelay);
        (await NextAsync(V4)).Fail(SocketError.ConnectionRefused);
        _time.Advance(TimeSpan.FromSeconds(3));
        first.Succeed();

        Assert.Same(first, await connecting);
    }

    [Fact]
    public async Task ConnectionThatComesSecond_IsClosed()
    {
        _ignoresCancellation = true;
        var connecting = ConnectAsync(Stop, V6, V4);
        var first = await NextAsync(V6);
        _time.Advance(HappyEyeballs.AttemptDelay);
        var second = await NextAsync(V4);
        first.Succeed();
        second.Succeed();

        Assert.Same(first, await connecting);
        Assert.Equal((false, true), (first.IsClosed, second.IsClosed));
    }

    [Theory]
    [InlineData(SocketError.NetworkUnreachable, SocketError.ConnectionRefused)]
    [InlineData(SocketError.ConnectionRefused, SocketError.NetworkUnreachable)]
    public async Task Failure_StartsTheNextAtOnce_AndAMissingNetworkHidesNoError(SocketError first, SocketError second)
    {
        var connecting = ConnectAsync(Stop, V6, V4);
        (await NextAsync(V6)).Fail(first);
        (await NextAsync(V4)).Fail(second);

        var error = await Assert.ThrowsAsync<SocketException>(() => connecting);
        Assert.Equal(SocketError.ConnectionRefused, error.SocketErrorCode);
    }

    [Fact]
    public async Task Cancellation_EndsEveryAttempt()
    {
        using var limit = new CancellationTokenSource();
        var connecting = ConnectAsync(limit.Token, V6, V4, OtherV6);
        var first = await NextAsync(V6);
        await limit.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => connecting);
        Assert.True(first.Outcome.Task.IsCanceled);
        Assert.Equal(0, _attempts.Reader.Count);
    }

    [Fact]
    public Task NoAddress_IsASocketError() => Assert.ThrowsAsync<SocketException>(() => ConnectAsync(Stop));

    private Task<Attempt> ConnectAsync(CancellationToken limit, params string[] addresses) =>
        HappyEyeballs.ConnectAsync([.. addresses.Select(IPAddress.Parse)], Begin, _time, limit);

    private Task<Attempt> Begin(IPAddress address, CancellationToken cancellationToken)
    {
        var attempt = new Attempt(address);
        if (!_ignoresCancellation)
        {
            cancellationToken.Register(() => attempt.Outcome.TrySetCanceled(cancellationToken));
        }

        _attempts.Writer.TryWrite(attempt);
        return attempt.Outcome.Task;
    }

    private async Task<Attempt> NextAsync(string address)
    {
        var attempt = await _attempts.Reader.ReadAsync(Stop);
        Assert.Equal(IPAddress.Parse(address), attempt.Address);
        return attempt;
    }

    private sealed class Attempt(IPAddress address) : IDisposable
    {
        public IPAddress Address => address;

        public TaskCompletionSource<Attempt> Outcome { get; } = new();

        public bool IsClosed { get; private set; }

        public void Succeed() => Outcome.SetResult(this);

        public void Fail(SocketError error) => Outcome.SetException(new SocketException((int)error));

        public void Dispose() => IsClosed = true;
    }
}

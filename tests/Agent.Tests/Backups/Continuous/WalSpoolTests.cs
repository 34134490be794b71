using SwarmOrleans.Agent.Backups;
using SwarmOrleans.Contracts;
using static SwarmOrleans.Tests.Unit.Agent.OffsiteBackups.WalReaderTests;
using Verb = SwarmOrleans.Contracts.WalCommand.Types.Verb;

namespace SwarmOrleans.Tests.Unit.Agent.OffsiteBackups;

public sealed class WalSpoolTests
{
    private MemorySpool _files = new();

    // Each use follows a restart.
    private WalSpool Spool => new(_files);

    [Fact]
    public void PowerCut_AtAnyWrite_LosesNothingThatWasReported()
    {
        for (var seed = 0; seed < 100; seed++)
        {
            _files = new MemorySpool();
            var random = new Random(seed);
            var log = LogOf(seed);
            ulong reported = 0;
            for (var until = log[0].End; until < log[^1].End; until += (ulong)random.Next(1500))
            {
                var writes = random.Next(12);
                _files.Kept.BeforeChange = () => ObjectDisposedException.ThrowIf(writes-- == 0, this);
                var cut = Record.Exception(() =>
                {
                    reported = Receive(log, until).Span.End;
                    Spool.Trim(until - 2000);
                });
                _files.Kept.BeforeChange = null;
                _files.Kept.LosePower();
                _files.Incoming.LosePower();

                var span = Spool.Inspect().Span ?? new WalSpan();
                var promised = log.Where(record => record.From >= span.Start && record.End <= span.End);
                Assert.True(cut is null or ObjectDisposedException, cut?.ToString());
                Assert.True(span.End >= reported && span.Start <= Math.Max(log[0].From, until - 2000));
                Assert.All(promised, record => Assert.True(MemorySegments.Have([_files.Kept], record)));
            }

            Assert.Equal(log[^1].End, Receive(log).Span.End);
        }
    }

    [Fact]
    public void ServerThatWasRolledBack_ChangesNothing_AndSealsIt()
    {
        for (var seed = 0; seed < 48; seed++)
        {
            _files = new MemorySpool();
            var log = LogOf(seed);
            var common = log[..(1 + (seed % 24))];
            Receive(log);

            var reply = Receive([.. common, .. LogOf(seed + 1000, count: 120, common[^1])]);

            Assert.Equal((seed, log[^1].End, true), (seed, reply.Span.End, reply.Seal.Contains("differs")));
            Assert.All(log, record => Assert.True(MemorySegments.Have([_files.Kept], record)));
        }
    }

    [Fact]
    public void Seal_KeepsWhatHasArrived_AndRefusesTheRest_WhateverItsSequence()
    {
        var log = LogOf(1);
        Receive(log[..5]);
        _files.Incoming.Put(log[5]);

        Assert.True(Spool.Fence(new WalCommand { Verb = Verb.Receive, Sequence = 4 }).IsOutdated);
        Assert.Equal(log[5].End, Spool.Fence(new WalCommand { Verb = Verb.Seal, Sequence = 4 }).Span.End);
        Assert.Equal(log[5].End, Receive(log).Span.End);
        Assert.False(Spool.Inspect(new WalPosition { Position = log[0].End, Time = new() }).IsConfirmed);
    }

    [Theory]
    [InlineData(0, 0x60, "wal_level=minimal")]
    [InlineData(5, 0, "tablespace")]
    public void RecordThatNoReplayPasses_SealsIt(byte manager, byte info, string reason)
    {
        var log = LogOf(1);
        var reply = Receive([.. log, WalFormat.Record(log[^1], manager, info, new byte[28])]);

        Assert.Contains(reason, reply.Seal);
        Assert.Equal(log[^1].End, reply.Span.End);
    }

    [Fact]
    public void MissingSegment_MovesItsStart()
    {
        var log = LogOf(1);
        Receive(log);
        _files.Kept.Delete(WalFormat.NameOf(1, log[0].From + WalFormat.SegmentBytes));

        Assert.Equal(log[0].From + (2 * WalFormat.SegmentBytes), Spool.Inspect().Span.Start);
    }

    [Fact]
    public void NewSpool_ContinuesAnUpload_OnlyWithTheSameBytes()
    {
        for (var seed = 0; seed < 48; seed++)
        {
            _files = new MemorySpool();
            var log = LogOf(seed);
            var uploaded = log[..(8 + (seed % 16))];
            Receive([.. uploaded, WalFormat.Commit(uploaded[^1], DateTimeOffset.UnixEpoch.AddYears(60))]);
            var span = Spool.InspectForUpload().Span;
            var fork = new WalFork { Position = span.End, Digest = span.Digest };
            fork.Start = WalFormat.SegmentOf(span.LastRecord);
            foreach (var years in new[] { 60, 61 })
            {
                _files = new MemorySpool();
                var commit = WalFormat.Commit(uploaded[^1], DateTimeOffset.UnixEpoch.AddYears(years));
                var later = LogOf(seed + 1, after: commit);

                var reply = Receive([.. uploaded, commit, .. later], fork: fork);

                Assert.Equal(years == 60 ? later[^1].End : fork.Start, reply.Span.End);
                Assert.Equal(years == 61, reply.Seal.Contains("differs"));
            }
        }
    }

    [Theory]
    [InlineData(18u, 8, true)]
    [InlineData(18u, 4, false)]
    [InlineData(19u, 4, true)]
    [InlineData(19u, 8, false)]
    public void AbandonedRecord_IsPassedByItsVersionsFlag_AndUnreadableWalSealsIt(uint major, byte flag, bool passes)
    {
        var first = WalFormat.Insert(WalFormat.Origin, new Random(1), 50);
        var abandoned = WalFormat.Abandon(first, pages: 2, flag);
        List<WrittenRecord> log = [first, abandoned, WalFormat.Record(abandoned, 10, 0, new byte[400])];
        var spool = Spool;
        var server = new PostgresServer(Server) { Major = major };
        spool.Fence(new WalCommand { Verb = Verb.Receive, Server = server, Position = first.End });
        log.ForEach(record => _files.Incoming.Put(record));
        var flushed = new WalPosition { Position = log[^1].End, Time = new() };

        spool.Inspect(flushed);
        var reply = spool.Inspect(flushed);

        Assert.Equal(passes ? log[^1].End : first.End, reply.Span.End);
        Assert.Equal((passes, !passes), (reply.IsConfirmed, reply.Seal.Contains("cannot be read")));
    }

    private WalReply Receive(List<WrittenRecord> log, ulong until = ulong.MaxValue, WalFork? fork = null)
    {
        var receive = new WalCommand { Verb = Verb.Receive, Sequence = 5, Server = Server, Position = log[0].End };
        Spool.Fence(new WalCommand(receive) { Fork = fork });
        log.ForEach(record => _files.Incoming.Put(record, from: _files.FirstPosition, until: until));
        return Spool.Inspect();
    }
}

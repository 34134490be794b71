using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Agent.Backups;
using SwarmOrleans.Agent.Volumes;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Tests.Unit.Agent.OffsiteBackups;

public sealed class WalReaderTests
{
    private static readonly DateTimeOffset Noon = new(2030, 1, 1, 12, 0, 0, TimeSpan.Zero);

    internal static PostgresServer Server =>
        new() { Timeline = 1, PageBytes = WalFormat.PageBytes, SegmentBytes = WalFormat.SegmentBytes };

    [Fact]
    public void AnyLog_IsRead_FromAnySegment()
    {
        for (var seed = 0; seed < 60; seed++)
        {
            var log = LogOf(seed);
            var files = FilesOf(log);
            for (var from = log[0].From; from < log[^1].End; from += WalFormat.SegmentBytes)
            {
                // A segment with only the rest of a switch holds no position, so nothing is read from there.
                if (log.Exists(record => record.Start < from && from < record.End && record.End < record.Next))
                {
                    continue;
                }

                var expected = log.Where(record => record.Start >= from).Select(record => (record.Start, record.End));
                Assert.Equal(expected, Read(files, from).Select(record => (record.Start, record.End)));
            }
        }
    }

    [Fact]
    public void AnyTruncation_LeavesTheWholeRecords()
    {
        var log = LogOf(1, count: 12);
        for (var until = log[0].From; until <= log[^1].End; until++)
        {
            var files = FilesOf(log, until);
            Assert.Equal(log.TakeWhile(record => MemorySegments.Have([files], record)).Count(), Read(files).Count);
        }
    }

    [Fact]
    public void AnyCorruptByte_OfARecord_EndsTheLogBeforeIt_AndNoneSkipsOne()
    {
        var log = LogOf(2);
        var files = FilesOf(log);
        var whole = Read(files);
        foreach (var (index, record) in log.Index())
        {
            for (var at = record.From; at < record.End; at++)
            {
                var offset = at % WalFormat.SegmentBytes;
                var file = files.Files[WalFormat.NameOf(1, at)];
                var mask = (byte)(1 << (int)(at % 7));
                file[offset] ^= mask;
                var read = Read(files);
                file[offset] ^= mask;

                // No checksum covers page headers and padding.
                var isCovered = at >= record.Start && at < record.End - 7 && offset >= 40 && at % 128 >= 24;
                Assert.Equal(whole.Take(read.Count), read);
                Assert.InRange(read.Count, index, isCovered ? index : log.Count);
            }
        }
    }

    [Fact]
    public void RandomBytes_BehindValidPageAddresses_AreNoRecords()
    {
        var random = new Random(3);
        for (var round = 0; round < 3000; round++)
        {
            var file = random.GetItems<byte>([0, 0, 0, 0, 0, 1, 8, 9, 24, 255], WalFormat.SegmentBytes);
            for (var page = 0; page < file.Length; page += WalFormat.PageBytes)
            {
                file[page] = 1;
                BitConverter.GetBytes(WalFormat.Origin.Next + (ulong)page).CopyTo(file, page + 8);
            }

            Assert.Empty(Read(new MemorySegments { Files = { [WalFormat.NameOf(1, WalFormat.Origin.Next)] = file } }));
        }
    }

    [Theory]
    [InlineData(0x00, 0, true)]
    [InlineData(0x80, 300, true)]
    [InlineData(0xB0, 0, true)]
    [InlineData(0x10, 0, false)]
    [InlineData(0x20, 0, false)]
    public void OnlyCommits_HaveATime(byte info, int padding, bool isCommit) => Assert.Equal(
        isCommit ? Noon : null,
        Read(FilesOf([WalFormat.Commit(WalFormat.Origin, Noon, padding, info)])).Single().CommitTime);

    [Theory]
    [InlineData(null, 5)]
    [InlineData(99, 4)]
    [InlineData(2, 2)]
    [InlineData(1, null)]
    public void Replay_StopsAtTheLastEarlierCommit_AndFailsWithoutASegment(int? before, int? last)
    {
        List<WrittenRecord> log = [WalFormat.Commit(WalFormat.Origin, Noon)];
        for (var i = 1; i <= 5; i++)
        {
            log.Add(i % 2 == 0 ? WalFormat.Commit(log[^1], Noon.AddMicroseconds(i / 2)) : WalFormat.Switch(log[^1]));
        }

        var span = new WalSpan { Start = log[0].Start, End = log[0].End, Until = Noon.ToTimestamp(), Server = Server };
        var replay = new WalReplay { Base = new() { Id = "0123abcd", Time = span.Until, Wal = span } };
        replay.End = log[^1].End;
        replay.Before = before is null ? null : Noon.AddMicroseconds(before.Value).ToTimestamp();
        var files = FilesOf(log);

        var target = ReplayTarget.Find(files, replay, CancellationToken.None);
        files.Delete(WalFormat.NameOf(1, log[2].Start));
        var error = Assert.Throws<BackupException>(() => ReplayTarget.Find(files, replay, CancellationToken.None));

        Assert.Equal(last is null ? null : log[last.Value].Start, target.LastRecord?.Start);
        Assert.Contains("the last reachable point is 0123abcd", error.Message);
    }

    /// <summary>Records across pages and segments, with switches and the remains of crashes.</summary>
    internal static List<WrittenRecord> LogOf(int seed, int count = 25, WrittenRecord? after = null)
    {
        var random = new Random(seed);
        List<WrittenRecord> log = [WalFormat.Insert(after ?? WalFormat.Origin, random, 50)];
        while (log.Count < count)
        {
            log.Add(random.Next(8) switch
            {
                0 => WalFormat.Switch(log[^1]),
                1 => WalFormat.Abandon(log[^1], random.Next(1, 12)),
                2 => WalFormat.Insert(log[^1], random, 2500),
                3 or 4 => WalFormat.Commit(log[^1], Noon.AddSeconds(log.Count)),
                _ => WalFormat.Insert(log[^1], random, 150),
            });
        }

        return log;
    }

    private static MemorySegments FilesOf(List<WrittenRecord> log, ulong until = ulong.MaxValue)
    {
        var files = new MemorySegments();
        log.ForEach(record => files.Put(record, until: until));
        return files;
    }

    private static List<WalRecord> Read(MemorySegments files, ulong? from = null)
    {
        var reader = new WalReader(files, new WalLayout(Server), from ?? WalFormat.Origin.Next);
        var records = new List<WalRecord>();
        while (reader.Read() is { } record)
        {
            records.Add(record);
        }

        return records;
    }
}

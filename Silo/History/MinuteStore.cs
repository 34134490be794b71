using Google.Protobuf;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.History;
using SwarmOrleans.Disks;

namespace SwarmOrleans.Silo.History;

/// <summary>This manager's copy of the minutes. The rows of a series are adjacent in the file.</summary>
internal sealed class MinuteStore(string? path, TimeProvider time, Action<string> report) : IAsyncDisposable
{
    private const string Schema = """
        CREATE TABLE IF NOT EXISTS series (
            number INTEGER PRIMARY KEY, kind INTEGER NOT NULL, name TEXT NOT NULL, id TEXT NOT NULL,
            UNIQUE (kind, name, id));
        CREATE TABLE IF NOT EXISTS minutes (
            series INTEGER, minute INTEGER, data BLOB NOT NULL, PRIMARY KEY (series, minute)) WITHOUT ROWID;
        """;

    private const int MinutesPerCut = 6 * 60;

    private readonly HistoryFile _file = new(path, Schema, report);
    private readonly ExpiryClock _clock = new(time);

    public long MaxBytes { get; init; } = 1 << 30;

    /// <summary>Adds to the rows that exist: a minute's samples may have reached two managers.</summary>
    public Task AddAsync(MinuteBatch batch) => _file.RunAsync(sql =>
    {
        _file.RequireRoom();
        foreach (var row in batch.Rows)
        {
            var series = NumberOf(sql, row.Key);
            var minute = row.Usage.Minute;
            var sum = Read(sql, series, minute, minute).FirstOrDefault() ?? new MinuteUsage { Minute = minute };
            MinuteSums.Add(sum, row.Usage);
            sql.Execute("REPLACE INTO minutes VALUES ($0, $1, $2)", series, minute, sum.ToByteArray());
        }

        return true;
    });

    public Task<MinuteList> ListAsync(MinuteQuery query) => _file.RunAsync(sql =>
    {
        const string Series = "SELECT number FROM series WHERE kind = $0 AND name = $1 AND (id = $2 OR $3)";
        var key = query.Key;
        var series = sql.Column<long>(Series, (int)key.Kind, key.Name, key.Id, query.WithNamesakes).ToList();
        var rows = series.SelectMany(number => Read(sql, number, query.Since.Seconds / 60, query.Until.Seconds / 60));
        if (series.Count > 1)
        {
            rows = rows.OrderBy(row => row.Minute);
        }

        return new MinuteList { Points = { MinuteSums.Downsample(rows, MinuteSums.StepOf(query)) } };
    });

    public async Task TrimAsync()
    {
        var now = _clock.Read().ToUnixTimeSeconds() / 60;
        var expired = now - (long)MinuteSums.Retention.TotalMinutes;
        var oldest = expired;
        while (await _file.RunAsync(sql => DeleteBefore(sql, oldest)) > MaxBytes && oldest < now)
        {
            oldest += MinutesPerCut;
        }

        if (oldest > expired)
        {
            report($"charts keep only {(now - oldest) / 60} hours, to stay within {MaxBytes >> 20} MiB");
        }
    }

    public ValueTask DisposeAsync() => _file.DisposeAsync();

    private static long DeleteBefore(SqlSession sql, long minute)
    {
        sql.Execute("DELETE FROM minutes WHERE series IN (SELECT number FROM series) AND minute < $0", minute);
        sql.Execute("DELETE FROM series WHERE NOT EXISTS (SELECT 1 FROM minutes WHERE minutes.series = number)");
        return sql.UsedBytes;
    }

    private static long NumberOf(SqlSession sql, SeriesKey key)
    {
        object[] values = [(int)key.Kind, key.Name, key.Id];
        sql.Execute("INSERT OR IGNORE INTO series VALUES (NULL, $0, $1, $2)", values);
        return sql.Number("SELECT number FROM series WHERE kind = $0 AND name = $1 AND id = $2", values);
    }

    private static IEnumerable<MinuteUsage> Read(SqlSession sql, long series, long first, long last)
    {
        const string Rows = "SELECT data FROM minutes WHERE series = $0 AND minute BETWEEN $1 AND $2 ORDER BY minute";
        return sql.Column<byte[]>(Rows, series, first, last).Select(data => MinuteUsage.Parser.ParseFrom(data));
    }
}

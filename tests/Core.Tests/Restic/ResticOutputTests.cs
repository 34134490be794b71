using SwarmOrleans.Contracts;
using SwarmOrleans.Restic;

namespace SwarmOrleans.Tests.Unit;

public sealed class ResticOutputTests
{
    [Fact]
    public void Summary_IsAnUpload()
    {
        const string Output = """{"message_type":"summary","data_added":699,"total_files_processed":1,""" +
            """ "total_bytes_processed":3,"total_duration":0.217563161,"snapshot_id":"74410dd8"}""";

        Assert.Equal(new Upload("74410dd8", 1, 3, 699), ResticOutput.UploadOf(Output + "\n"));
        Assert.Throws<ResticException>(() => ResticOutput.UploadOf(""));
    }

    [Fact]
    public void Snapshots_CountOnlyIfTheyAreOursAndComplete()
    {
        var list = ResticOutput.SnapshotsOf("""
            [{"time":"2026-12-27T08:46:28.496587736Z","hostname":"db.1","id":"new",
              "tags":["swarmorleans","mode=pause","lineage=a","complete","size=3","ownership=70:70:700"]},
             {"time":"2026-12-26T08:46:27Z","hostname":"db.1","id":"old","tags":["swarmorleans","complete"]},
             {"time":"2026-12-27T08:46:29Z","hostname":"db.1","id":"torn","tags":["swarmorleans"]},
             {"time":"2026-12-27T08:46:30Z","hostname":"laptop","id":"foreign"}]
            """);

        Assert.Equal("old new", string.Join(' ', list.Complete.Select(snapshot => snapshot.Id)));
        Assert.Equal("torn", Assert.Single(list.IncompleteIds));
        Assert.True(list.Complete[1] is { Owner: "db.1", Lineage: "a", Mode: BackupMode.Pause, SizeBytes: 3 });
        Assert.Equal("70:70:700", list.Complete[1].Ownership);
    }

    [Fact]
    public void Snapshot_KeepsWhatItLacks()
    {
        var snapshot = new BackupSnapshot { NestedVolumes = { ["/db/a, b:\"ü%"] = "db.1.a", ["/db/data"] = "" } };
        var tags = System.Text.Json.JsonSerializer.Serialize($"{SnapshotTags.OfUpload(snapshot)},complete".Split(','));

        var list = ResticOutput.SnapshotsOf($$"""[{"time":"2026-12-26T08:46:27Z","id":"a","tags":{{tags}}}]""");

        Assert.Equal(snapshot.NestedVolumes, Assert.Single(list.Complete).NestedVolumes);
    }

    [Theory]
    [InlineData("restic 0.14.0 compiled with go1.19.8 on linux/amd64", false)]
    [InlineData("restic 0.18.1 compiled with go1.25.1 on linux/amd64", true)]
    public void Version_DecidesOnSparseFiles(string version, bool expected) =>
        Assert.Equal(expected, ResticProgram.Of("restic", default, version).CanRestoreSparse);

    [Theory]
    [InlineData("restic 0.12.1 compiled with go1.18.1 on linux/amd64", "0.12.1 on this machine is too old")]
    [InlineData("", "does not print its version")]
    public void UnsupportedVersion_IsRefused(string version, string error) =>
        Assert.Contains(error, Assert.Throws<ResticException>(() => ResticProgram.Of("r", default, version)).Message);

    [Theory]
    [InlineData("503 Service Unavailable", ResticError.Unreachable)]
    [InlineData("Get \"http://storage/data/1a\": EOF", ResticError.Unreachable)]
    [InlineData("The specified key does not exist.", ResticError.Other)]
    public void Transfer_WaitsOutAFailingTarget_WhichIsNotDamage(string cause, ResticError expected)
    {
        var errors = new ResticErrors(new TargetAccess(), ResticCommand.Transfer("restore"));

        errors.Add($"Load(<data/1a>, 10, 0) returned error, retrying after 1m2.5s: {cause}");

        Assert.False(errors.IsRetryingInVain);
        Assert.Equal(expected, errors.ToException(1).Error);
    }

    [Theory]
    [InlineData("pack ID: does not exist", 1)]
    [InlineData("Pack ID does not match, want ID, got 1a", 1)]
    [InlineData("pack ID contains 2 errors: [blob 1a: ciphertext verification failed]", 1)]
    [InlineData("pack ID: not referenced in any index", 0)]
    [InlineData("  id ID not found in repository", 0)]
    public void Check_NamesTheFaultyPacks(string line, int count)
    {
        var id = new string('a', 64);
        var at = line.LastIndexOf("ID", StringComparison.Ordinal);
        var errors = ErrorsOf(line.Remove(at, 2).Insert(at, id));
        Assert.Null(errors.Findings);

        errors.Add("Fatal: repository contains errors");

        Assert.Equal(Enumerable.Repeat(id, count), errors.Findings!.FaultyPacks);
    }

    [Theory]
    [InlineData("Fatal: unable to open config file: Lstat: file does not exist", ResticError.NoRepository)]
    [InlineData("Fatal: unable to open config file: Stat: Access Denied.", ResticError.Other)]
    [InlineData("Fatal: wrong password or no key found", ResticError.WrongPassword)]
    [InlineData("unable to create lock in backend: repository is already locked by PID 7", ResticError.Locked)]
    public void Failure_IsClassifiedByItsCause(string line, ResticError expected)
    {
        var errors = ErrorsOf(line, "Is there a repository at the following location?");

        Assert.Equal(expected, errors.ToException(1).Error);
    }

    [Theory]
    [InlineData("Fatal: unable to open config file: Stat: Access Denied.", false)]
    [InlineData("Fatal: cannot dump file: ciphertext verification failed", true)]
    public void RefusedCredentials_DoNotCountAgainstABackup(string line, bool counts) =>
        Assert.Equal(counts, ErrorsOf(line).ToException(1).IsAboutRepository);

    [Theory]
    [InlineData("552.330144ms", false)]
    [InlineData("8.1s", false)]
    [InlineData("17.5s", true)]
    [InlineData("1m2.5s", true)]
    public void LongRetryDelay_EndsRestic(string delay, bool expected)
    {
        var errors = ErrorsOf($"Stat(<config/>) returned error, retrying after {delay}: Stat: hunter2 is unknown");

        Assert.Equal(expected, errors.IsRetryingInVain);
        Assert.Equal("restic: Stat: *** is unknown", errors.ToException(1).Message);
    }

    [Theory]
    [InlineData("""{"Op":"lstat","Path":"d/f","Err":2}""", true)]
    [InlineData("""{"Op":"read","Path":"d/f","Err":5}""", false)]
    [InlineData("""{"message":"lstat d/f: no such file or directory"}""", true)]
    [InlineData("""{"message":"read d/f: input/output error"}""", false)]
    public void OnlyVanishedFiles_AreExcused(string error, bool expected)
    {
        var errors = ErrorsOf($$"""{"message_type":"error","error":{{error}},"during":"archival","item":"/d/f"}""");

        Assert.Equal(expected, errors.HaveFilesOnlyVanished);
    }

    [Theory]
    [InlineData("write /mnt/b/state/locks/1a-tmp-7: no space left on device", true)]
    [InlineData("Save(<lock/1a>) returned error, retrying after 1s: It has reached its minimum free", true)]
    [InlineData("ignoring error for /d/f: write /var/lib/d/f: no space left on device", false)]
    public void FullTarget_IsCalledFull_AndNoOtherDiskIs(string line, bool isFull)
    {
        var errors = new ResticErrors(new TargetAccess { Url = "/mnt/b" }, ResticCommand.Transfer("backup"));
        errors.Add(line);
        errors.Add("unable to create lock in backend");

        var failure = errors.ToException(1);

        Assert.Equal(isFull, failure.Message.StartsWith("the backup target is full", StringComparison.Ordinal));
        Assert.Equal((isFull, !isFull), (errors.IsRetryingInVain, failure.IsAboutRepository));
    }

    [Theory]
    [InlineData("Cannot download file, download bandwidth or transaction (Class B) cap exceeded.", true)]
    [InlineData("Access Denied.", false)]
    public void RefusedRead_IsNoDamage(string answer, bool isOverLimit)
    {
        var errors = ErrorsOf($"Load(<data/1a>, 10, 0) failed: {answer}", "Fatal: repository contains errors");

        var failure = errors.ToException(1);

        Assert.Equal((ResticError.Unreachable, false), (failure.Error, failure.IsAboutRepository));
        Assert.Equal(isOverLimit, failure.IsOverLimit);
    }

    private static ResticErrors ErrorsOf(params string[] lines)
    {
        var access = new TargetAccess { Environment = { ["AWS_SECRET_ACCESS_KEY"] = "hunter2" } };
        var errors = new ResticErrors(access, ResticCommand.Quick("snapshots"));
        Array.ForEach(lines, errors.Add);
        return errors;
    }
}

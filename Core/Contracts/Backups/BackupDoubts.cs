namespace SwarmOrleans.Contracts;

/// <summary>Tells the backups that may not bring the application's data back (BAK-130). Pure.</summary>
public static class BackupDoubts
{
    /// <summary>The doubt that its swarm has recorded, or else the one that its size raises.</summary>
    public static BackupDoubt Of(BackupSnapshot snapshot)
    {
        var isEmptied = snapshot.Doubt == BackupDoubt.None && OwnBytesOf(snapshot) < snapshot.MinBytes;
        return isEmptied ? BackupDoubt.Emptied : snapshot.Doubt;
    }

    /// <summary>A snapshot's size without the files beside its dump.</summary>
    public static long OwnBytesOf(BackupSnapshot snapshot) => snapshot.SizeBytes - (snapshot.Contents?.FilesBytes ?? 0);

    /// <summary>The last backup that is not in doubt; null for none.</summary>
    public static BackupResult? LastGoodOf(BackupRecord record)
    {
        if (record.LastGood is not { Snapshot.Doubt: not BackupDoubt.None } doubtful)
        {
            return record.LastGood;
        }

        var good = doubtful.Predecessors.LastOrDefault(snapshot => snapshot.Doubt == BackupDoubt.None);
        return good is null ? null : new BackupResult { Snapshot = good };
    }

    /// <summary>The doubt as a clause about the backup.</summary>
    public static string Describe(BackupDoubt doubt) => doubt switch
    {
        BackupDoubt.ServerFails => "its database server could not start on these files",
        BackupDoubt.Emptied => "it has less than a tenth of the content of the last good one",
        _ => "its server has not saved its keys for it",
    };
}

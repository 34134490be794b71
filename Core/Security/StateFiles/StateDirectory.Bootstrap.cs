using SwarmOrleans.Contracts;

namespace SwarmOrleans.Security;

/// <content>
/// Makes the creation of a cluster atomic. The root CA's key is only in memory until the cluster object is committed, so an interrupted bootstrap cannot be
/// resumed and is rolled back.
/// </content>
public sealed partial class StateDirectory
{
    private string BootstrapFile => System.IO.Path.Combine(Path, "bootstrap");

    /// <summary>Marks the identity and log of this root CA as provisional.</summary>
    /// <exception cref="InvalidDataException">The directory has a Raft log, which a rollback would delete.</exception>
    public void BeginBootstrap(byte[] rootPem)
    {
        if (Directory.Exists(RaftDirectory) && Directory.EnumerateFiles(RaftDirectory).Any())
        {
            throw new InvalidDataException($"state directory {Path} has a Raft log but no node certificate: restore its certificates directory, or use an empty directory");
        }

        DeleteAddresses();
        DurableFile.Replace(BootstrapFile, rootPem, OwnerOnly);
    }

    /// <summary>Removes the mark. No client may be served before this returns.</summary>
    public void EndBootstrap()
    {
        File.Delete(BootstrapFile);
        DurableFile.FlushDirectory(Path);
    }

    /// <summary>Deletes what an interrupted bootstrap has left, if anything.</summary>
    public void RollBackBootstrap()
    {
        if (!File.Exists(BootstrapFile))
        {
            return;
        }

        // Another root CA means that an operator has copied a real cluster's state here since.
        if (File.Exists(RootFile) && File.ReadAllBytes(RootFile).AsSpan().SequenceEqual(File.ReadAllBytes(BootstrapFile)))
        {
            DeleteLog();
            DeleteAtomically(System.IO.Path.GetDirectoryName(RootFile)!);
        }

        EndBootstrap();
    }

    private void DeleteLog() => DeleteAtomically(RaftDirectory);

    // Renamed first: after a crash, a half-deleted log would look corrupt.
    private static void DeleteAtomically(string directory)
    {
        var trash = directory + ".deleting";
        if (Directory.Exists(trash))
        {
            Directory.Delete(trash, recursive: true);
        }

        if (Directory.Exists(directory))
        {
            Directory.Move(directory, trash);
            Directory.Delete(trash, recursive: true);
        }
    }
}

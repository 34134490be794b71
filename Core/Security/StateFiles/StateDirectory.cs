using System.Globalization;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Security;

/// <summary>
/// A node's state directory: certificates, key and keyring, and the lock that keeps a second process out. A manager's key and keyring are sealed with
/// the unlock key while the cluster has one.
/// </summary>
public sealed partial class StateDirectory : IDisposable
{
    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite;
    private const UnixFileMode Readable = OwnerOnly | UnixFileMode.GroupRead | UnixFileMode.OtherRead;

    private readonly FileStream? _lock;
    private readonly FileStatus? _lockStatus;
    private readonly KeyFile _keys;
    private (UnlockKey? Key, ulong Version) _firstSeal;
    private bool _isWorker;

    private StateDirectory(string path, FileStream? held)
    {
        Path = path;
        _lock = held;
        _lockStatus = held is not null && OperatingSystem.IsLinux() ? FileStatus.Of(held.Name) : null;
        _keys = new KeyFile(System.IO.Path.Combine(path, "certificates", "swarm-node.key"));
    }

    /// <summary>The directory, absolute.</summary>
    public string Path { get; }

    /// <summary>Directory of the Raft log and its snapshots.</summary>
    public string RaftDirectory => RaftDirectoryOf(Path);

    /// <summary>Directory of automatic backups. They outlive a demotion and leaving the cluster.</summary>
    public string BackupDirectory => System.IO.Path.Combine(Path, "backups");

    /// <summary>Directory of the image store's blobs. They outlive a demotion and leaving the cluster, since they may be the last copies.</summary>
    public string ImageDirectory => ImageDirectoryOf(Path);

    /// <summary>Directory of the worker's task database and its processes.</summary>
    public string WorkerDirectory => System.IO.Path.Combine(Path, "worker");

    /// <summary>File of the worker's tasks.</summary>
    public string TaskDatabase => System.IO.Path.Combine(WorkerDirectory, "tasks.db");

    /// <summary>Directory of tasks that run as processes.</summary>
    public string ProcessDirectory => System.IO.Path.Combine(WorkerDirectory, "processes");

    /// <summary>Directory of the files of secrets and configs where there is none in memory.</summary>
    public string FilesDirectory => System.IO.Path.Combine(WorkerDirectory, "files");

    /// <summary>File of what the node knows of managers.</summary>
    public string ManagersFile => ManagersFileOf(Path);

    /// <summary>File of the addresses at which the node reaches its managers.</summary>
    public string ManagerPathsFile => System.IO.Path.Combine(Path, "manager-paths.json");

    /// <summary>File of the address that a manager has detected for itself, and of its interface.</summary>
    public string OwnAddressFile => System.IO.Path.Combine(Path, "address.json");

    /// <summary>The <see cref="RaftDirectory"/> of a state directory, without locking it.</summary>
    public static string RaftDirectoryOf(string path) => System.IO.Path.Combine(path, "raft");

    /// <summary>The <see cref="ImageDirectory"/> of a state directory that is not open.</summary>
    public static string ImageDirectoryOf(string path) => System.IO.Path.Combine(path, "images");

    /// <summary>The <see cref="ManagersFile"/> of a state directory, without locking it.</summary>
    public static string ManagersFileOf(string path) => System.IO.Path.Combine(path, "state.json");

    /// <summary>File of the addresses that a node took over from Docker, without locking the directory.</summary>
    public static string MigratedFileOf(string path) => System.IO.Path.Combine(path, "migrated.json");

    /// <summary>The subject of the certificate in a state directory, without locking it or needing the unlock key; null if it has none.</summary>
    public static PeerIdentity? PeerIn(string path)
    {
        var file = new StateDirectory(path, null).CertificateFile;
        return File.Exists(file) && RootBundle.Read(File.ReadAllBytes(file)) is [var certificate, ..] ? PeerIdentity.Of(certificate) : null;
    }

    private string RootFile => System.IO.Path.Combine(Path, "certificates", "swarm-root-ca.crt");

    private string CertificateFile => System.IO.Path.Combine(Path, "certificates", "swarm-node.crt");

    private EarlierCertificates Earlier => new(System.IO.Path.Combine(Path, "certificates", "earlier"));

    /// <summary>Makes the directory if it is not there, and takes its lock.</summary>
    /// <exception cref="IOException">Another process holds it.</exception>
    /// <exception cref="InvalidDataException">A newer version has written it.</exception>
    public static StateDirectory Open(string path)
    {
        var full = System.IO.Path.GetFullPath(path);
        Directory.CreateDirectory(full);
        File.SetUnixFileMode(full, OwnerOnly | UnixFileMode.UserExecute);
        var held = Lock(full);
        try
        {
            StateFormat.Claim(full);
            NoteProcess(held);
            return new StateDirectory(full, held);
        }
        catch
        {
            held.Dispose();
            throw;
        }
    }

    /// <summary>Opens the directory of a stopped node read-only.</summary>
    /// <exception cref="IOException">It runs, or there is no such directory.</exception>
    /// <exception cref="InvalidDataException">A newer version has written it.</exception>
    public static StateDirectory OpenStopped(string path)
    {
        var full = System.IO.Path.GetFullPath(path);
        StateFormat.Check(full);
        var file = System.IO.Path.Combine(full, "lock");
        try
        {
            return new StateDirectory(full, File.Exists(file) ? new FileStream(file, FileMode.Open, FileAccess.Read, FileShare.None) : null);
        }
        catch (IOException e)
        {
            throw new IOException($"state directory {full} is in use by another process: stop the node first", e);
        }
    }

    /// <summary>True when the directory holds a node's identity.</summary>
    public bool HasIdentity =>
        File.Exists(RootFile) && _keys.Exists && (File.Exists(CertificateFile) || File.Exists(DurableFile.TemporaryOf(CertificateFile)));

    /// <summary>True while the node's keys are sealed and <see cref="Unlock"/> has not been called with the right key.</summary>
    public bool IsLocked => _keys.IsLocked;

    /// <summary>The unlock key that the node's keys are sealed with; null when they are not.</summary>
    /// <exception cref="NodeLockedException">The node is locked.</exception>
    public UnlockKey? UnlockKey => _keys.Exists ? _keys.Load().Unlock : _firstSeal.Key;

    /// <summary>Opens the node's keys for as long as this object lives.</summary>
    /// <exception cref="NodeLockedException">It is not the right key.</exception>
    public void Unlock(UnlockKey key)
    {
        _keys.Unlock(key);
    }

    /// <summary>
    /// Seals a manager's keys with the cluster's unlock key, or opens them for good when it has none any more (MGR-8). Settings older than those that were
    /// followed last change nothing. Before there is an identity, it is stored sealed from the start.
    /// </summary>
    /// <param name="key">The unlock key; null for none.</param>
    /// <param name="version">Version of the cluster object that says so.</param>
    /// <returns>True when the keys are sealed otherwise than before.</returns>
    /// <exception cref="InvalidDataException">The same version once said something else.</exception>
    public bool Seal(UnlockKey? key, ulong version)
    {
        var isChanged = false;
        _firstSeal = (key, version);
        _keys.Change(old =>
        {
            if (old is null || _isWorker || version < old.Version || Equals(key, old.Unlock))
            {
                return old;
            }

            isChanged = version > old.Version
                ? true
                : throw new InvalidDataException($"version {version} of the cluster's settings came with two unlock keys");
            return old with { Unlock = key, Version = version };
        });
        return isChanged;
    }

    /// <summary>The stored identity.</summary>
    /// <param name="at">When it must be valid; now unless it is given.</param>
    /// <param name="allowExpired">True to accept an expired certificate: a manager that forces a new cluster renews it itself.</param>
    /// <exception cref="InvalidDataException">It is damaged, expired or not of one piece.</exception>
    /// <exception cref="NodeLockedException">The node is locked.</exception>
    public NodeIdentity LoadIdentity(DateTimeOffset? at = null, bool allowExpired = false)
    {
        var key = _keys.Load().PrivateKey;
        FinishRenewal(key);
        var now = at ?? TimeProvider.System.GetUtcNow();
        var certificate = Earlier.Choose(File.ReadAllBytes(CertificateFile), now);
        return NodeIdentity.Create(
            certificate,
            new string(PemEncoding.Write("PRIVATE KEY", key)),
            File.ReadAllBytes(RootFile),
            allowExpired ? LastValid(certificate, now) : now);
    }

    /// <summary>The stored identity that suits the time best, even if it has expired or is not yet valid.</summary>
    /// <exception cref="InvalidDataException">It is damaged or not of one piece.</exception>
    /// <exception cref="NodeLockedException">The node is locked.</exception>
    public NodeIdentity LoadNearestIdentity(DateTimeOffset now)
    {
        FinishRenewal(_keys.Load().PrivateKey);
        var chain = RootBundle.Read(Earlier.Choose(File.ReadAllBytes(CertificateFile), now));
        var validity = IdentityValidity.Of(chain, RootBundle.Read(File.ReadAllBytes(RootFile)));
        return LoadIdentity(validity.Nearest(now));
    }

    /// <summary>
    /// Stores an identity, whole or not at all. A manager's keyring and seal stay; a worker has neither, so that those of a former manager go.
    /// </summary>
    public void SaveIdentity(byte[] certificatePem, string keyPem, byte[] rootPem)
    {
        Directory.CreateDirectory(System.IO.Path.GetDirectoryName(CertificateFile)!);
        using var certificate = X509Certificate2.CreateFromPem(Encoding.ASCII.GetString(certificatePem));
        var isWorker = PeerIdentity.Of(certificate)?.Role != NodeRole.Manager;
        var key = NodeKeys.ToPkcs8(PemFile.Parse(keyPem));
        if (!File.Exists(RootFile) || !File.ReadAllBytes(RootFile).AsSpan().SequenceEqual(rootPem))
        {
            DurableFile.Replace(RootFile, rootPem, Readable);
        }

        if (File.Exists(CertificateFile))
        {
            Earlier.Replace(File.ReadAllBytes(CertificateFile), certificatePem);
        }

        DurableFile.Write(DurableFile.TemporaryOf(CertificateFile), certificatePem, Readable);
        _keys.Change(old =>
        {
            _isWorker = isWorker;
            return isWorker ? new NodeKeys(key, new Dictionary<int, byte[]>(), 0, null, 0)
                : old is null ? new NodeKeys(key, new Dictionary<int, byte[]>(), 0, _firstSeal.Key, _firstSeal.Version)
                : old with { PrivateKey = key };
        });
        DurableFile.Move(DurableFile.TemporaryOf(CertificateFile), CertificateFile);
    }

    /// <summary>The cluster's keys for the log; null on a node that never was a manager.</summary>
    /// <exception cref="InvalidDataException">The key file is damaged.</exception>
    /// <exception cref="NodeLockedException">The node is locked.</exception>
    public (IReadOnlyDictionary<int, byte[]> Keys, int Current)? LoadKeyring() =>
        _keys.Load() is { LogKeys.Count: > 0 } keys ? (keys.LogKeys, keys.CurrentLogKey) : null;

    /// <summary>Stores the cluster's keys beside the node's; they are on the disk when this returns. A node that has become a worker keeps none.</summary>
    public void SaveKeyring(IReadOnlyDictionary<int, byte[]> keys, int current) => _keys.Change(old =>
        old is null ? throw new InvalidOperationException("a node without identity has no keyring")
        : _isWorker ? old
        : old with { LogKeys = keys, CurrentLogKey = current });

    /// <summary>Deletes the Raft log and its keys, on demotion or before rejoining.</summary>
    public void EraseManager()
    {
        DeleteLog();
        _keys.Change(old => old is { LogKeys.Count: > 0 } ? old with { LogKeys = new Dictionary<int, byte[]>(), CurrentLogKey = 0 } : old);
    }

    /// <summary>Deletes all that makes this the directory of a node: it can join a cluster as a new one.</summary>
    public void Erase()
    {
        // The identity last: until then the node can be erased again.
        DeleteAddresses();
        File.Delete(MigratedFileOf(Path));
        new JoinKeyFile(Path).Delete();
        DeleteLog();
        foreach (var directory in new[] { WorkerDirectory, System.IO.Path.GetDirectoryName(CertificateFile)! }.Where(Directory.Exists))
        {
            Directory.Delete(directory, recursive: true);
        }

        StateFormat.Erase(Path);
    }

    /// <inheritdoc />
    public void Dispose() => _lock?.Dispose();

    private static FileStream Lock(string directory)
    {
        try
        {
            return new FileStream(
                System.IO.Path.Combine(directory, "lock"), FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None, bufferSize: 0);
        }
        catch (IOException e)
        {
            throw new IOException($"state directory {directory} is in use by another process", e);
        }
    }

    // Informational only, so a full disk is not an error.
    private static void NoteProcess(FileStream held)
    {
        try
        {
            held.SetLength(0);
            held.Write(Encoding.ASCII.GetBytes(Environment.ProcessId.ToString(CultureInfo.InvariantCulture)));
        }
        catch (IOException)
        {
            // The lock holds without it.
        }
    }

    // The latest time, up to now, at which the whole chain was unexpired.
    private static DateTimeOffset LastValid(byte[] certificatePem, DateTimeOffset now) =>
        RootBundle.Read(certificatePem).Select(c => new DateTimeOffset(c.NotAfter).AddSeconds(-1)).Append(now).Min();

    private void DeleteAddresses()
    {
        File.Delete(ManagersFile);
        File.Delete(ManagerPathsFile);
        File.Delete(OwnAddressFile);
        File.Delete(JoinRecord.FileOf(Path));
    }

    // Key and certificate are two files: a renewal that was cut short after the first of them left the second beside its place.
    private void FinishRenewal(byte[] privateKey)
    {
        var waiting = DurableFile.TemporaryOf(CertificateFile);
        if (!File.Exists(waiting))
        {
            return;
        }

        using var key = ECDsa.Create();
        key.ImportPkcs8PrivateKey(privateKey, out _);
        try
        {
            using var certificate = X509Certificate2.CreateFromPem(File.ReadAllText(waiting));
            if (certificate.PublicKey.ExportSubjectPublicKeyInfo().AsSpan().SequenceEqual(key.ExportSubjectPublicKeyInfo()))
            {
                DurableFile.Move(waiting, CertificateFile);
                return;
            }
        }
        catch (CryptographicException)
        {
            // Cut off: the key is still the old one.
        }

        File.Delete(waiting);
    }
}

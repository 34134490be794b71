using System.Text;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Security;

/// <summary>The node's key file. Every change replaces the whole file.</summary>
internal sealed class KeyFile(string path)
{
    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    private readonly Lock _lock = new();
    private UnlockKey? _unlock;

    public bool Exists => File.Exists(path);

    /// <summary>True when the keys are sealed and the right unlock key has not been given.</summary>
    public bool IsLocked
    {
        get
        {
            if (!Exists)
            {
                return false;
            }

            try
            {
                Load();
                return false;
            }
            catch (NodeLockedException)
            {
                return true;
            }
        }
    }

    /// <exception cref="NodeLockedException">It is sealed, and the right unlock key has not been given.</exception>
    /// <exception cref="InvalidDataException">It is damaged.</exception>
    public NodeKeys Load()
    {
        lock (_lock)
        {
            return NodeKeys.Read(Read(), _unlock);
        }
    }

    /// <summary>Opens the file from now on.</summary>
    /// <exception cref="NodeLockedException">It is sealed with another key.</exception>
    public void Unlock(UnlockKey key)
    {
        lock (_lock)
        {
            _unlock = NodeKeys.Read(Read(), key).Unlock;
        }
    }

    /// <summary>Replaces what the file holds.</summary>
    /// <param name="change">Gets null when there is no file yet; gives null, or what it got, to leave all as it is.</param>
    public void Change(Func<NodeKeys?, NodeKeys?> change)
    {
        lock (_lock)
        {
            var old = Exists ? NodeKeys.Read(Read(), _unlock) : null;
            if (change(old) is { } changed && !ReferenceEquals(changed, old))
            {
                DurableFile.Replace(path, Encoding.ASCII.GetBytes(changed.Write().ToString()), OwnerOnly);
                _unlock = changed.Unlock;
            }
        }
    }

    private PemFile Read() => PemFile.Parse(File.ReadAllText(path));
}

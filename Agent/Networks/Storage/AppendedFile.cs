using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent.Networks;

/// <summary>
/// A file with a whole state and appended changes. It takes changes until they are as large as the state, so the cost
/// of writing it whole again is constant per change.
/// </summary>
internal sealed class AppendedFile(string path)
{
    private const int MinChangesLength = 16 * 1024;

    // Both are 0 while the file's content is unknown.
    private long _stateLength;
    private long _length;

    public bool HasChanges => _length > _stateLength;

    public void Replace(ReadOnlySpan<byte> state, bool isDurable = false)
    {
        Forget();
        if (isDurable)
        {
            DurableFile.Replace(path, state, NetworkFiles.Private);
        }
        else
        {
            NetworkFiles.Replace(path, state);
        }

        _stateLength = state.Length;
        _length = state.Length;
    }

    /// <summary>False if the file has to be replaced instead. After an exception, it has to be replaced too.</summary>
    public bool TryAppend(ReadOnlySpan<byte> change)
    {
        var length = _length;
        var stateLength = _stateLength;
        var isFull = length + change.Length > stateLength + Math.Max(stateLength, MinChangesLength);
        Forget();
        if (length == 0 || isFull || new FileInfo(path) is not { Exists: true } file || file.Length != length)
        {
            return false;
        }

        if (!change.IsEmpty)
        {
            using var handle = File.OpenHandle(path, FileMode.Open, FileAccess.Write, FileShare.ReadWrite);
            RandomAccess.Write(handle, change, length);
        }

        _stateLength = stateLength;
        _length = length + change.Length;
        return true;
    }

    /// <summary>The file is outdated, and takes no changes until it is replaced.</summary>
    public void Forget()
    {
        _stateLength = 0;
        _length = 0;
    }
}

using System.Text;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Daemon.Agents;

/// <summary>Remembers the Raft group of the agent's last session, through restarts (MGR-11).</summary>
internal sealed class SessionGroup
{
    private readonly string _file;
    private volatile string _id;
    private bool _isSaved = true;

    public SessionGroup(string workerDirectory)
    {
        _file = Path.Combine(workerDirectory, "group");
        _id = File.Exists(_file) ? File.ReadAllText(_file) : "";
    }

    /// <summary>Empty if it is unknown.</summary>
    public string Id => _id;

    /// <exception cref="IOException">The manager is too old: every later one names its group.</exception>
    public void Observe(SessionMessage message)
    {
        if (message.GroupId.Length == 0)
        {
            throw new IOException($"the manager runs {OldVersions.Daemon}; {OldVersions.NodeRemedy}");
        }

        if (message.GroupId != _id)
        {
            _id = message.GroupId;
            _isSaved = false;
        }

        if (_isSaved)
        {
            return;
        }

        try
        {
            DurableFile.Replace(_file, Encoding.UTF8.GetBytes(_id), UnixFileMode.UserRead | UnixFileMode.UserWrite);
            _isSaved = true;
        }
        catch (IOException)
        {
            // A full disk must not end the session. The next message tries again.
        }
    }
}

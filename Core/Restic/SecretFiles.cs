using System.Text;

namespace SwarmOrleans.Restic;

/// <summary>Files without a name, which children open through /proc. Not even a crash leaves them behind.</summary>
internal sealed class SecretFiles : IDisposable
{
    private readonly List<FileStream> _files = [];

    /// <summary>Returns a path that is valid until this is disposed.</summary>
    public string Add(string content)
    {
        // Only its owner may open it, and it is still empty when it loses its name.
        var path = Path.GetTempFileName();
        try
        {
            _files.Add(new FileStream(path, FileMode.Open, FileAccess.Write, FileShare.ReadWrite, bufferSize: 0));
        }
        finally
        {
            File.Delete(path);
        }

        var file = _files[^1];
        file.Write(Encoding.UTF8.GetBytes(content));
        return $"/proc/{Environment.ProcessId}/fd/{file.SafeFileHandle.DangerousGetHandle()}";
    }

    public void Dispose() => _files.ForEach(file => file.Dispose());
}

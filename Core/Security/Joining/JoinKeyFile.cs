using System.Security.Cryptography;
using System.Text;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Security;

/// <summary>The key of a join that has not finished, so that the next attempt continues it (CA-13).</summary>
internal sealed class JoinKeyFile(string stateDirectory)
{
    private readonly string _path = Path.Combine(stateDirectory, "join.key");

    public CertificateSigningRequest LoadOrCreate()
    {
        try
        {
            return CertificateSigningRequest.For(File.ReadAllText(_path));
        }
        catch (Exception e) when (e is FileNotFoundException or ArgumentException or CryptographicException)
        {
            var request = CertificateSigningRequest.Create();
            const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite;
            DurableFile.Replace(_path, Encoding.ASCII.GetBytes(request.KeyPem), OwnerOnly);
            return request;
        }
    }

    public void Delete()
    {
        if (File.Exists(_path))
        {
            File.Delete(_path);
        }
    }
}

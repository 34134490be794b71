using System.Net;
using System.Security.Cryptography.X509Certificates;

namespace SwarmOrleans.Web.Access;

/// <summary>
/// The names under which the console answers (WEB-2). Another site can make a name of its own lead to this machine, and its pages would then pass for the console's.
/// </summary>
/// <param name="certificate">What the console shows browsers; null when it is served on loopback alone.</param>
internal sealed class HostNames(X509Certificate2? certificate)
{
    public bool Includes(string host)
    {
        var name = host.Trim('[', ']');
        return certificate is null
            ? name.Equals("localhost", StringComparison.OrdinalIgnoreCase) || (IPAddress.TryParse(name, out var address) && IPAddress.IsLoopback(address))
            : name.Length > 0 && certificate.MatchesHostname(name);
    }
}

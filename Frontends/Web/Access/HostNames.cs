using System.Net;

namespace SwarmOrleans.Web.Access;

/// <summary>The allowed Host headers (WEB-2), a defence against DNS rebinding.</summary>
/// <param name="certificate">What the console shows browsers; null when it is served on loopback alone.</param>
internal sealed class HostNames(ConsoleCertificate? certificate)
{
    public bool Includes(string host)
    {
        var name = host.Trim('[', ']');
        return certificate is null
            ? name.Equals("localhost", StringComparison.OrdinalIgnoreCase) || (IPAddress.TryParse(name, out var address) && IPAddress.IsLoopback(address))
            : name.Length > 0 && certificate.Current.MatchesHostname(name);
    }
}

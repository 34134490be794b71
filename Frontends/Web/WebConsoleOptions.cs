using System.Net;
using System.Security.Cryptography.X509Certificates;

namespace SwarmOrleans.Web;

/// <summary>The console's listen address and certificate.</summary>
/// <param name="Listen">Address and port.</param>
/// <param name="Certificate">With its key; null for HTTP, which is served on loopback alone.</param>
public sealed record WebConsoleOptions(IPEndPoint Listen, ConsoleCertificate? Certificate)
{
    /// <summary>Where browsers find it.</summary>
    /// <param name="hostname">This machine's name, which a certificate for all machines of a domain does not say.</param>
    /// <param name="machine">Where others reach this machine, in case the console listens on all its addresses.</param>
    public string AddressFor(string hostname, IPAddress machine)
    {
        if (Certificate is null)
        {
            return $"http://{Listen}";
        }

        var address = new IPEndPoint(Listen.Address.Equals(IPAddress.Any) ? machine : Listen.Address, Listen.Port);
        var name = Certificate.Current.GetNameInfo(X509NameType.DnsName, forIssuer: false);
        return Certificate.Current.MatchesHostname(address.Address.ToString()) || name.Length == 0
            ? $"https://{address}"
            : $"https://{(name.StartsWith("*.", StringComparison.Ordinal) ? hostname + name[1..] : name)}:{Listen.Port}";
    }
}

using System.CommandLine;
using System.Text;
using Google.Protobuf.Collections;
using SwarmOrleans.Cli.Flags;
using SwarmOrleans.Cli.Platform;
using SwarmOrleans.Compose.Grammars;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Cli.Commands.Routes;

/// <summary>The flags of <c>ingress enable</c>. A setting without a flag keeps its value.</summary>
internal sealed class IngressFlags
{
    private const string None = "none", LetsEncrypt = "https://acme-v02.api.letsencrypt.org/directory";
    private const uint ConsolePort = 8443;

    private readonly List<(Option Option, Action<ParseResult, IngressSpec> Apply)> _flags = [];
    private readonly CertificateFlags _certificates = new();

    private readonly Option<string> _hmacKeyFile = new(HmacKeyFile.Flag)
    {
        Description = "file with the binding's HMAC key in base64url; - for standard input",
    };

    private readonly Option<bool> _reissue = new("--reissue")
    {
        Description = "replace the valid certificates of former ACME directories now",
    };

    private readonly Option<bool> _rotateLocalCa = new("--rotate-local-ca")
    {
        Description = "replace the CA of .localhost and .internal names; clients then need the new root",
    };

    public IngressFlags(Command command)
    {
        Add<bool>(
            "--access-log",
            "keep a log of requests on each proxy node, the default; =false to disable",
            (s, v) => s.DisableAccessLog = !v);
        Add<string>("--acme-email", "order certificates from an ACME CA with this contact address, and accept its terms of service", (s, v) => AcmeOf(s).Email = v);
        Add<string>("--acme-ca", "PEM file with the roots to trust for the directory; none for the system's", (s, v) =>
            AcmeOf(s).CaCertificates =
                v == None ? "" : TextFiles.Decode("--acme-ca", v, InputFiles.Read("--acme-ca", v)));
        Add<string>("--acme-directory", "URL of the ACME directory, Let's Encrypt's by default; none stops ordering", (s, v) =>
            s.Acme = v == None ? null : new AcmeSpec(AcmeOf(s)) { Directory = v.Length > 0 ? v : throw new InvalidValueException("--acme-directory", v, "must not be empty") });
        Add<string>(
            "--acme-eab-key-id",
            "key id of the external account binding that the CA requires; none removes it",
            SetKeyId);
        Add<string>(
            "--console",
            $"HOST[:PORT] at which the managers serve the web console, port {ConsolePort} by default; none stops that",
            (s, v) => s.Console = ConsoleOf(v));
        List("--constraint", "run the proxy only on nodes that match, such as node.labels.edge==true", s => s.Constraints);
        Add<string>(
            "--default-sni",
            "host whose certificate clients without SNI get; none refuses them, the default",
            (s, v) => s.DefaultSni = v == None ? "" : v.ToLowerInvariant());
        Add<string>("--http-port", "80 by default", (s, v) => s.HttpPort = Port("--http-port", v));
        Add<string>("--https-port", "443 by default", (s, v) => s.HttpsPort = Port("--https-port", v));
        Add<string>("--listen-address", "IP address to listen on; :: for all, the default", (s, v) => s.ListenAddress = v == "::" ? "" : v);
        List(
            "--proxy-protocol-from",
            "address or CIDR range of a load balancer that sends the PROXY protocol",
            s => s.ProxyProtocolFrom);
        List(
            "--trusted-proxy",
            "address or CIDR range of an HTTP proxy whose X-Forwarded-For is believed, never of one that passes TCP on",
            s => s.TrustedProxies);
        _flags.ForEach(f => command.Add(f.Option));
        _certificates.AddTo(command);
        command.Add(_hmacKeyFile);
        command.Add(_reissue);
        command.Add(_rotateLocalCa);
    }

    /// <summary>The request that enables the proxy with the stored settings and the given flags.</summary>
    public UpdateIngressRequest RequestFor(ParseResult result, IngressInfo stored, Func<Stream> openInput)
    {
        var request = new UpdateIngressRequest
        {
            Spec = new IngressSpec(stored.Spec) { Enabled = true },
            SpecVersion = stored.SpecVersion,
            Reissue = result.GetValue(_reissue),
            RotateLocalCa = result.GetValue(_rotateLocalCa),
        };
        Apply(result, request.Spec);
        _certificates.Apply(result, stored, request);
        if (result.GetValue(_hmacKeyFile) is { } file)
        {
            request.EabHmacKey = HmacKeyFile.Read(file, openInput);
        }

        return request;
    }

    private static ConsoleSpec? ConsoleOf(string text) => text.ToLowerInvariant().Split(':') switch
    {
        [None] => null,
        [var host] => new ConsoleSpec { Host = host, Port = ConsolePort },
        [var host, [not '/', ..] port] => new ConsoleSpec { Host = host, Port = Port("--console", port) },
        _ => throw new InvalidValueException("--console", text, "must be HOST or HOST:PORT, without a scheme"),
    };

    private static void SetKeyId(IngressSpec spec, string keyId)
    {
        if (keyId.Length == 0)
        {
            throw new InvalidValueException("--acme-eab-key-id", keyId, "must not be empty");
        }

        if (keyId == None)
        {
            spec.Acme?.EabKeyId = "";
            return;
        }

        if (spec.Acme is not { Directory.Length: > 0 })
        {
            throw new CommandException("--acme-eab-key-id needs the CA's --acme-directory");
        }

        spec.Acme.EabKeyId = keyId;
    }

    private void Apply(ParseResult result, IngressSpec spec)
    {
        _flags.FindAll(f => SpecFlags.IsGiven(result, f.Option)).ForEach(f => f.Apply(result, spec));
        if (spec.Acme is { Directory: "" } acme)
        {
            acme.Directory = acme is { Email.Length: > 0, CaCertificates: "" }
                ? LetsEncrypt
                : throw new CommandException("--acme-directory is required with --acme-ca, and without an --acme-email");
        }
    }

    private static AcmeSpec AcmeOf(IngressSpec spec) => spec.Acme ??= new AcmeSpec();

    private static uint Port(string flag, string text) =>
        Quantities.Whole(flag, text) is > 0 and <= ushort.MaxValue and var port ? (uint)port : throw new InvalidValueException(flag, text, "must be from 1 to 65535");

    private void List(string name, string description, Func<IngressSpec, RepeatedField<string>> list) =>
        Add<string[]>(name, $"{description}; replaces all, none clears", (spec, values) => SpecFlags.Replace(list(spec), values is [None] ? [] : values));

    private void Add<T>(string name, string description, Action<IngressSpec, T> apply)
    {
        var option = SpecFlags.Option<T>(name, description);
        _flags.Add((option, (result, spec) => apply(spec, result.GetValue(option)!)));
    }
}

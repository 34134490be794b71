using System.CommandLine;
using System.Globalization;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.CommandLine;

/// <summary>The flags that say where the networks of a new swarm get their subnets.</summary>
public sealed class AddressPoolFlags
{
    private const int DefaultLength = 24;
    private const int MaxLength = 29;

    private readonly Option<string[]> _pools = new("--default-addr-pool")
    {
        Description = "IPv4 range for the networks of a new swarm; can be repeated; 10.0.0.0/8 by default",
        HelpName = "CIDR",
    };

    private readonly Option<string?> _length = new("--default-addr-pool-mask-length")
    {
        Description = $"prefix length of each network's subnet in a new swarm; {DefaultLength} by default",
        HelpName = "BITS",
    };

    public void AddTo(Command command)
    {
        command.Add(_pools);
        command.Add(_length);
    }

    /// <summary>Null without the flags.</summary>
    /// <exception cref="FormatException">A value is invalid.</exception>
    public AddressPools? Read(ParseResult result)
    {
        var texts = result.GetValue(_pools) ?? [];
        if (texts.Length == 0 && result.GetValue(_length) is null)
        {
            return null;
        }

        var length = ReadLength(result);
        var pools = new List<Subnet>();
        foreach (var text in texts.SelectMany(list => list.Split(',')).DefaultIfEmpty("10.0.0.0/8"))
        {
            pools.Add(Parse(text.Trim(), length, pools));
        }

        if (pools is [var only] && only.Prefix == length)
        {
            throw new FormatException(
                $"{_pools.Name}: {only} has only one /{length} subnet, which the ingress network takes; "
                + $"use a larger range, or raise {_length.Name}");
        }

        return new AddressPools(pools.ConvertAll(pool => pool.ToString()), length);
    }

    private uint ReadLength(ParseResult result)
    {
        var text = result.GetValue(_length) ?? $"{DefaultLength}";
        if (!uint.TryParse(text, CultureInfo.InvariantCulture, out var length) || length is 0 or > MaxLength)
        {
            throw new FormatException($"{_length.Name}: \"{text}\" must be a number from 1 to {MaxLength}");
        }

        return length;
    }

    private Subnet Parse(string text, uint length, List<Subnet> earlier)
    {
        // The runtime reads a number with a leading zero as octal.
        if (Subnet.TryParse(text) is not { } pool || text.Split('.').Any(part => part is ['0', not '/', ..]))
        {
            throw Invalid("must be an IPv4 range such as 10.20.0.0/16");
        }

        string[] reserved = ["0.0.0.0/8", "127.0.0.0/8", "224.0.0.0/3"];
        if (Array.Find(reserved, range => pool.Overlaps(Subnet.TryParse(range)!.Value)) is { } special)
        {
            throw Invalid($"overlaps the reserved range {special}");
        }

        if (pool.Prefix > length)
        {
            throw Invalid($"is smaller than one /{length} subnet; use a larger range, or raise {_length.Name}");
        }

        if (earlier.Exists(pool.Overlaps))
        {
            throw Invalid($"overlaps {earlier.Find(pool.Overlaps)}");
        }

        return pool;

        FormatException Invalid(string rule) => new($"{_pools.Name}: \"{text}\" {rule}");
    }
}

/// <summary>The values of <see cref="AddressPoolFlags"/>.</summary>
public sealed record AddressPools(IReadOnlyList<string> Ranges, uint MaskLength)
{
    /// <summary>As flags of swarmd.</summary>
    public override string ToString() =>
        $"--default-addr-pool {string.Join(',', Ranges)} --default-addr-pool-mask-length {MaskLength}";
}

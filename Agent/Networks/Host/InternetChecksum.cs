namespace SwarmOrleans.Agent.Networks;

/// <summary>The checksum of ICMP and TCP (RFC 1071). Pure.</summary>
internal static class InternetChecksum
{
    public static ushort Of(ReadOnlySpan<byte> data)
    {
        var sum = 0L;
        for (var i = 0; i < data.Length; i++)
        {
            sum += i % 2 == 0 ? data[i] << 8 : data[i];
        }

        while (sum > ushort.MaxValue)
        {
            sum = (sum & ushort.MaxValue) + (sum >> 16);
        }

        return (ushort)~sum;
    }
}

using SwarmOrleans.Contracts;

namespace SwarmOrleans.Compose.Grammars;

/// <summary>Limits of a container's processes, <c>nofile=1024[:2048]</c>: soft and hard. -1 is no limit.</summary>
internal static class Ulimits
{
    public static ContainerSpec.Types.Ulimit Parse(string field, string text)
    {
        var (name, value) = KeyValues.Parse(field, [text]).Single();
        var parts = value.Split(':', 2);
        var soft = Quantities.Signed(field, parts[0]);
        var hard = parts.Length == 2 ? Quantities.Signed(field, parts[1]) : soft;
        return hard == -1 || (soft != -1 && soft <= hard)
            ? new ContainerSpec.Types.Ulimit { Name = name, Soft = soft, Hard = hard }
            : throw new InvalidValueException(field, text, "has a soft limit above the hard one");
    }
}

using System.Globalization;

namespace SwarmOrleans.Contracts;

/// <summary>The driver option that lowers a network's MTU.</summary>
public static class NetworkMtu
{
    /// <summary>The option's name.</summary>
    public const string Option = "com.docker.network.driver.mtu";

    /// <summary>The smallest MTU that IPv4 allows.</summary>
    public const int Minimum = 68;

    /// <summary>The rule, for error messages.</summary>
    public const string Rule = $"option {Option} must be 0 or a number from 68 to 65535";

    /// <summary>True if the value follows the rule.</summary>
    public static bool IsValid(string value) => ushort.TryParse(value, CultureInfo.InvariantCulture, out var mtu) && mtu is 0 or >= Minimum;
}

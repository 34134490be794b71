using SwarmOrleans.Compose.Grammars;
using SwarmOrleans.Compose.Stacks;
using SwarmOrleans.Compose.Yaml;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Compose.Services;

/// <summary>Reads a service's <c>healthcheck</c> section.</summary>
internal static class HealthReader
{
    public static HealthConfig? Read(MapReader? map)
    {
        if (map is null)
        {
            return null;
        }

        var health = new HealthConfig
        {
            Interval = map.Duration("interval"),
            Timeout = map.Duration("timeout"),
            StartPeriod = map.Duration("start_period"),
            StartInterval = map.Duration("start_interval"),
            Retries = (int)Math.Clamp(map.Parse("retries", Quantities.Signed), int.MinValue, int.MaxValue),
        };

        // A text is for the container's shell.
        health.Test.AddRange(map.Value("test") is StackScalar text ? ["CMD-SHELL", map.TextOf("test", text)] : map.Texts("test"));
        var isDisabled = map.Flag("disable") == true;
        map.End();
        return isDisabled ? new HealthConfig { Test = { "NONE" } } : health;
    }
}

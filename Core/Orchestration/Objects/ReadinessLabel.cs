using System.Globalization;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Orchestration.Objects;

/// <summary>The label of a readiness check, such as <c>8080/health 8081 migrates</c>. Pure.</summary>
internal static class ReadinessLabel
{
    public const string Key = SettingLabels.Prefix + "ready";

    public const string Rule = "must be one or more of PORT[/PATH], at most one accepts=PORT, and optionally "
        + "\"migrates\" and \"optional\", separated by spaces and in at most 2048 ASCII characters";

    private const string Accepts = "accepts=";
    private const int MaxLength = 2048;

    /// <summary>Null without a valid label.</summary>
    public static ReadinessCheck? Of(ServiceSpec? spec) =>
        spec?.Annotations?.Labels.GetValueOrDefault(Key) is { } text ? Parse(text) : null;

    public static ReadinessCheck? Parse(string text)
    {
        if (text.Length > MaxLength)
        {
            return null;
        }

        var check = new ReadinessCheck();
        foreach (var word in text.Split((char[]?)null, StringSplitOptions.RemoveEmptyEntries))
        {
            if (word is "migrates" or "optional")
            {
                check.ReachesData |= word == "migrates";
                check.IsOptional |= word == "optional";
                continue;
            }

            if (check.AcceptPort == 0 && word.StartsWith(Accepts, StringComparison.Ordinal))
            {
                check.AcceptPort = PortOf(word[Accepts.Length..]);
                if (check.AcceptPort == 0)
                {
                    return null;
                }

                continue;
            }

            var number = word.Split('/')[0];
            var port = PortOf(number);
            if (port == 0 || word.AsSpan().ContainsAnyExceptInRange('!', '~'))
            {
                return null;
            }

            check.Endpoints.Add(new ReadinessCheck.Types.Endpoint { Port = port, Path = word[number.Length..] });
        }

        if (check is { Endpoints.Count: 0, AcceptPort: > 0 })
        {
            check.Endpoints.Add(new ReadinessCheck.Types.Endpoint { Port = check.AcceptPort });
        }

        return check.Endpoints.Count > 0 ? check : null;
    }

    // 0 unless the text is a port number.
    private static uint PortOf(string text) =>
        ushort.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var port) ? port : 0u;
}

namespace SwarmOrleans.Web.Services;

/// <summary>The tabs of a service's page. The parameter <c>tab</c> names one, and the overview needs none.</summary>
internal static class ServiceTabs
{
    public const string Overview = "";
    public const string Logs = "logs";
    public const string Charts = "charts";
    public const string Events = "events";
    public const string Settings = "settings";

    /// <summary>A URL with one of a tab's anchors leads to that tab.</summary>
    public static IReadOnlyList<(string Name, string Title, string Anchors)> All { get; } =
    [
        (Overview, "Overview", ""),
        (Logs, "Logs", "#log #failed-requests"),
        (Charts, "Charts", "#charts"),
        (Events, "Events", "#events #all-events"),
        (Settings, "Settings", "#settings"),
    ];

    public static string Parse(string name) => All.Any(tab => tab.Name == name) ? name : Overview;

    /// <summary>With an ampersand after it.</summary>
    public static string ParameterOf(string tab) => tab == Overview ? "" : $"tab={tab}&";

    public static string LinkTo(string serviceId, string tab, string query) =>
        $"/services/{serviceId}?{ParameterOf(tab)}{query}".TrimEnd('&', '?');

    public static string AllEventsOf(string serviceId) => LinkTo(serviceId, Events, "kind=all");
}

namespace SwarmOrleans.Web.Services;

/// <summary>The tabs of a service's page. The parameter <c>tab</c> names one, and the overview needs none.</summary>
internal static class ServiceTabs
{
    public const string Overview = "";
    public const string Logs = "logs";
    public const string Charts = "charts";
    public const string Events = "events";
    public const string Settings = "settings";

    public static IReadOnlyList<(string Name, string Title)> All { get; } =
        [(Overview, "Overview"), (Logs, "Logs"), (Charts, "Charts"), (Events, "Events"), (Settings, "Settings")];

    public static string Parse(string name) => All.Any(tab => tab.Name == name) ? name : Overview;

    /// <summary>With an ampersand after it.</summary>
    public static string ParameterOf(string tab) => tab == Overview ? "" : $"tab={tab}&";

    public static string LinkTo(string serviceId, string tab, string query) =>
        $"/services/{serviceId}?{ParameterOf(tab)}{query}".TrimEnd('&', '?');

    public static string AllEventsOf(string serviceId) => LinkTo(serviceId, Events, "kind=all");
}

namespace SwarmOrleans.Tests.Unit.House;

/// <summary>The folders of a project in their order, as ARCHITECTURE.md draws them.</summary>
/// <param name="Root">The project's path from the repository's root.</param>
/// <param name="Order">Each folder may use those before it.</param>
internal sealed record ProjectLayout(string Root, string[] Order)
{
    public static readonly string[] Features =
    [
        "Access", "Secrets", "Networks", "Routes", "Exec", "Volumes", "Images", "Lifecycle", "Releases", "Backups",
        "TaskLogs", "History", "Takeover", "Nodes", "Clusters",
    ];

    public static readonly ProjectLayout Orchestration = new(
        "Core/Orchestration",
        ["Objects", "Placing", "Slots", "Assessing", .. Features, "Scheduling", "Reconciling", "Explaining"]);

    public static readonly ProjectLayout Control = new(
        "Core/Control",
        [
            "Calls", "Objects", "Problems", "Specs", "Proposals",
            .. Features,
            "Admission", "Services", "Stacks", "Monitoring", "Watching",
        ]);

    public static readonly ProjectLayout Agent = new(
        "Agent",
        ["Abstractions", "Linux", "Docker", .. Features, "Tasks", "Executors", "Monitoring", "Sessions"]);

    public static readonly ProjectLayout Cli = new(
        "Cli",
        [
            "Platform", "Output", "Contexts", "Flags", "Objects", "Progress", "Projects",
            .. Features.Select(feature => $"Commands/{feature}"),
            "Commands/Services", "Commands/Stacks", "Commands/Monitoring", "CommandTree",
        ]);

    // Every loop records to History, and a release is planned with the scheduler, which writes volume claims.
    public static readonly ProjectLayout Silo = new(
        "Silo",
        [
            "Tracing", "Handshakes", "Serving", "Loops", "Rpc", "Features", "Membership", "Group", "History",
            "Reconciling", "Grains", "Dispatching", "Streams",
            "Access", "Secrets", "Networks", "Routes", "Exec", "Volumes", "Scheduling", "Planning", "Images",
            "Lifecycle", "Releases", "Backups", "TaskLogs", "Nodes", "Clusters",
            "Explaining", "Stacks", "Monitoring", "ControlApi", "Hosting",
        ])
    {
        NamespacesFollowFolders = false,
    };

    public static readonly ProjectLayout Backups = new(
        "Core/Control/Backups",
        [
            "Coverage", "Records", "Dumps", "Continuous", "Runs", "Sources", "Restores", "DatabaseUpgrades",
            "Planning", "Recovering", "Reports",
        ])
    {
        IsFeature = true,
    };

    public static readonly ProjectLayout[] All = [Orchestration, Control, Agent, Cli, Silo, Backups];

    /// <summary>It has the subfolders of one feature, which share its namespace.</summary>
    public bool IsFeature { get; init; }

    /// <summary>False where log categories and wire names contain the namespaces.</summary>
    public bool NamespacesFollowFolders { get; init; } = true;

    public string RootNamespace =>
        $"SwarmOrleans.{(IsFeature ? string.Join('.', Root.Split('/')[^2..]) : Path.GetFileName(Root))}";

    /// <summary>The index of a file's folder; -1 if it is in none of them.</summary>
    public int PlaceOf(string path) =>
        Array.FindIndex(Order, folder => path.StartsWith($"{Root}/{folder}/", StringComparison.Ordinal));
}

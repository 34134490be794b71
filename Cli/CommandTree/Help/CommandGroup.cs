namespace SwarmOrleans.Cli.CommandTree;

/// <summary>Top-level commands for one kind of task, as <c>swarmctl --help</c> lists them.</summary>
/// <param name="Title">Ends in "commands", by which <c>deploy/debian/man</c> finds the list.</param>
/// <param name="Commands">Each with a summary that fits a line of 80 columns.</param>
internal sealed record CommandGroup(string Title, IReadOnlyList<(string Name, string Summary)> Commands)
{
    public static IReadOnlyList<CommandGroup> All { get; } =
    [
        new("Everyday commands",
        [
            ("compose", "Deploy, inspect and roll back a Compose project"),
            ("status", "Show what is wrong, and how to fix it"),
            ("backup", "Back up and restore data, images and the cluster state"),
        ]),
        new("Application commands",
        [
            ("stack", "Deploy stack files, as docker stack does"),
            ("service", "Create, update and scale single services"),
            ("task", "List and inspect the tasks of services"),
            ("volume", "List, move and restore volumes"),
            ("image", "Push images to the swarm's image store"),
            ("secret", "Manage secrets"),
            ("config", "Manage configs"),
        ]),
        new("Network commands",
        [
            ("ingress", "Manage the HTTP and HTTPS proxy"),
            ("route", "Show routes, their certificates and requests"),
            ("network", "Manage networks"),
        ]),
        new("Cluster commands",
        [
            ("node", "Add, list, drain, promote and remove nodes"),
            ("cluster", "Create and upgrade a swarm, and change its settings"),
            ("notify", "Send notifications about problems"),
        ]),
        new("Debugging commands",
        [
            ("events", "Show what has happened in the last 30 days"),
            ("exec", "Run a command in a running task"),
            ("run", "Run a one-off task of a service"),
            ("cp", "Copy files to or from a running task"),
            ("port-forward", "Forward local ports to a task"),
            ("stats", "Show CPU, memory and network usage"),
            ("doctor", "Check every node, and the network between them"),
            ("support", "Create a support bundle"),
            ("raft-tool", "Dump the Raft data of a stopped manager"),
        ]),
        new("Access commands",
        [
            ("context", "Connect to remote swarms"),
            ("login", "Issue and revoke client certificates"),
            ("grant", "Set what the deployers of a stack may use"),
            ("access", "Issue and revoke tokens for the web console"),
            ("audit", "Show who changed what"),
        ]),
        new("Other commands",
        [
            ("version", "Show the versions of swarmctl and of the nodes"),
            ("completion", "Print the completion script for a shell"),
        ]),
    ];
}

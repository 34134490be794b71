namespace SwarmOrleans.Cli.Commands.Nodes;

/// <summary>The step of <c>cluster reboot --update</c> that installs a machine's updates.</summary>
internal static class SystemUpdate
{
    /// <summary>It can be repeated.</summary>
    public static async Task RunAsync(Machine machine)
    {
        var result = new Fields(await machine.ChangeAsync("update_system", RootShell.Script("apt.sh")), '=');
        var count = result.Number("installed");
        machine.Say(count == 0 ? "no update was installed" : $"installed {count} package{(count == 1 ? "" : "s")}");
        if (result["held"].Length > 0)
        {
            machine.Say($"Warning: held back: {result["held"]}");
        }

        await machine.InspectAsync();
    }
}

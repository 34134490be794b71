using System.Security.Cryptography;
using System.Text;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Cli.Commands.Nodes;

/// <summary>The arguments of <c>cluster reboot</c>.</summary>
/// <param name="Nodes">Empty for all.</param>
/// <param name="Urls">Further ssh destinations.</param>
internal sealed record RebootOptions(string[] Nodes, List<string> Urls)
    : RestartOptions("reboot", "The tasks of other machines")
{
    public bool IfRequired { get; init; }

    /// <summary>Installs system updates, before the command.</summary>
    public bool Updates { get; init; }

    /// <summary>Empty for none.</summary>
    public string Command { get; init; } = "";

    /// <summary>A task that has come back without its data is ready all the same.</summary>
    public override bool IsStoppedBy(Problem problem) =>
        RestartVerdict.IsSerious(problem) || problem.Kind is "volume-warning" or "volume-fault";

    /// <summary>Whether a machine is rebooted, once its updates and the command are done.</summary>
    public bool Reboots(MachineFacts facts) =>
        !IfRequired || facts.NeedsReboot || (Updates && facts.NewerKernel.Length > 0);

    /// <summary>The same for a repetition.</summary>
    public string Fingerprint
    {
        get
        {
            var mode = Updates ? "update" : $"{IfRequired}";
            var text = string.Join('\0', [mode, Command, .. Nodes.Order(StringComparer.Ordinal)]);
            return Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)))[..16];
        }
    }
}

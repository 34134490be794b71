namespace SwarmOrleans.Cli.Commands.Nodes;

/// <summary>What the step <c>inspect</c> has found.</summary>
internal sealed class MachineFacts(Fields fields, DateTimeOffset now)
{
    public string System => fields["system"];

    /// <summary>Debian's name; empty without apt.</summary>
    public string Architecture => fields["architecture"];

    public Version? Glibc => Version.TryParse(fields["glibc"], out var version) ? version : null;

    public bool HasSystemd => fields["systemd"] == "yes";

    /// <summary>The same for two destinations of one machine, and different for clones.</summary>
    public string BootId => fields["boot"];

    public string Hostname => fields["hostname"];

    public long FreeBytes => fields.Number("free") * 1024;

    public bool HasDocker => fields["docker"].Length > 0;

    public bool HasTools => fields["tools"] == "yes";

    /// <summary>The installed version, or else that which apt would install; null if it is unknown.</summary>
    public Version? Restic => Version.TryParse(fields["restic"], out var version) ? version : null;

    public bool HasSnapDocker => fields["docker"].StartsWith("/snap/", StringComparison.Ordinal);

    public bool IsInDockerSwarm => fields["docker-swarm"] is not ("" or "inactive");

    public bool IsPortTaken => fields["port-taken"].Length > 0;

    /// <summary>An option by which the service would choose its swarm itself.</summary>
    public string JoinOption => fields["join-option"];

    public string StateDirectory => fields["state"];

    public Membership? Identity { get; } = Membership.Of(fields["certificate"]);

    /// <summary>Its identity is from a join, so it has not created its swarm.</summary>
    public bool HasJoined => fields["joined"] == "yes";

    public bool HasDamagedCertificate => Identity is null && fields["certificate"].Length > 0;

    public bool HasPackage => fields["package-status"] is not ("" or "not-installed" or "config-files");

    public bool IsHeld => fields["package-want"] == "hold";

    public string PackageVersion => fields["version"];

    public Build Installed => Build.Of(PackageVersion, fields["build"], fields["commit-time"]);

    /// <summary>Of the installed package's copy; empty after an installation by hand.</summary>
    public string Digest => fields["digest"];

    public bool IsServiceActive => fields["service"] == "active";

    public bool RunsReplacedProgram => fields["replaced"] == "yes";
    /// <summary>Its overlay networks are still the macvlan networks of 0.1.0.</summary>
    public bool UsesMacvlan => fields["macvlan"] == "yes";

    public CreationRecord? Creation => CreationRecord.Parse(fields["creation"]);

    public RecoveryRecord? Recovery => RecoveryRecord.Parse(fields["recovery"]);

    public QuorumRecord? Quorum => QuorumRecord.Parse(fields["quorum"]);

    public UpgradeRecord? Upgrade => UpgradeRecord.Parse(fields["upgrade"]);

    public RebootRecord? Reboot => RebootRecord.Parse(fields["reboot"]);

    public bool NeedsReboot => fields["reboot-required"] == "yes";

    /// <summary>The release of an installed kernel that is newer than the running one; empty for none.</summary>
    public string NewerKernel => fields["newer-kernel"];

    public bool IsShuttingDown => fields["system-state"] == "stopping";

    public bool StartsAtBoot => fields["enabled"] == "enabled";

    /// <summary>The node that it was until <c>node retire</c> had it leave.</summary>
    public string RetiredNodeId => fields["retired"];

    public bool IsClockSynchronized => fields["synchronized"] == "yes";

    /// <summary>Compared with the clock of swarmctl.</summary>
    public long SecondsAhead => fields.Number("time") - now.ToUnixTimeSeconds();

    public bool Has(Package package) =>
        fields["package-status"] == "installed"
        && PackageVersion == package.Version
        && Installed == package.Build
        && (Digest.Length == 0 || Digest == package.File.Digest);
}

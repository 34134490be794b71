using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Backups;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Images;
using SwarmOrleans.Control.Lifecycle;
using SwarmOrleans.Control.Networks;
using SwarmOrleans.Control.Nodes;
using SwarmOrleans.Control.Proposals;
using SwarmOrleans.Control.Releases;
using SwarmOrleans.Control.Routes;
using SwarmOrleans.Control.Secrets;
using SwarmOrleans.Control.Volumes;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.Admission;

/// <summary>The one step between a user's change of services and its transaction (ADM-1). Pure.</summary>
internal static class ServiceAdmission
{
    /// <summary>For tests: runs each rule of the current call, to see whether it acts.</summary>
    public static readonly AsyncLocal<Action<Action<Proposal, Admitted>, Proposal, Admitted>?> Observer = new();

    /// <summary>A rule amends the services, adds writes or conditions, warns, or throws.</summary>
    public static readonly IReadOnlyList<Action<Proposal, Admitted>> Rules =
    [
        OrderRule.Apply,

        // It finds the revision by its version, which RecreatedFileRule may change.
        FailedRevisionRule.Apply,

        // These complete the change.
        AttachmentRules.KeepMounts,
        ExpectedSources.ForgetRemoved,
        ExplicitStartRules.Apply,
        WorkingTaskRules.Protect,
        PauseRule.Apply,
        RecreatedFileRule.Apply,
        KeyDirectories.Apply,
        ReplacedNodeRules.MovePins,
        ReplacedNodeRules.MoveClaims,
        EarlierRouteRule.Apply,

        // These refuse what cannot work.
        VariableRules.RequireValues,
        VariableRules.RequireStoredValues,
        SpecRules.RequireSupport,
        LevelRules.RequireDataNodes,
        DependencyRule.Apply,
        MountRule.Apply,
        TwinRules.RequireNoOrphan,
        SpecRules.RequireAddressesAndRoutes,
        PortRule.Apply,
        ListenerRule.Apply,
        SpecRules.RequireReferences,
        AuthenticationRules.RequirePasswords,
        AuthenticationRules.PinAuthRoutes,
        AuthenticationRules.GuardAuthRoutes,
        RedirectLoops.RequireExit,

        // These protect what runs, and its data.
        MigrationRules.ProtectHeldUpdates,
        MigrationRules.AwaitRunning,
        MigrationRules.WarnOfRestoredData,
        RunHolds.RefuseNewJobs,
        UpgradeRules.Apply,
        WorkingTaskRules.RequireRestartable,
        WorkingTaskRules.WarnOfWait,
        SkippedSlotRule.Warn,
        RolledBackScaleRule.Apply,
        FailedRevisionRule.WarnOfDetour,
        FailedRevisionRule.WarnOfRelease,
        AttachmentRules.RequireKeptData,
        ServerVersionRule.Apply,
        DatabaseRules.RequireKeptData,
        DatabaseRules.RequireOneServerPerShare,
        InterruptionRule.Warn,
        DroppedLabelRule.Apply,
        TwinRules.Warn,
        ProtectionWarnings.WarnOfRemovals,
        ProtectionWarnings.WarnOfBypasses,
        StackEnvironments.Warn,
        AppHostLabels.WarnOfEngines,
        VolumeWarnings.Warn,
        ProjectWarnings.Warn,
        RollbackRisks.Warn,
        MovedRoutes.Warn,
        MaintenanceNotices.Warn,
        InterruptedCalls.WarnOfMovedAliases,
        InterruptedCalls.WarnOfChangedNetworks,
        UncheckedRollouts.Warn,

        // These warn of settings that do not do what they seem to.
        SettingWarningRules.WarnOfPolicies,
        SettingWarningRules.WarnOfLabels,
        RouteRules.Warn,
        SettingWarningRules.WarnOfHostAccess,
        SettingWarningRules.WarnOfSwarmAccess,
        AutoscaleRule.Warn,
        OptionWarnings.Warn,
        VariableRules.WarnOfCiphertext,
        BuildFileRule.WarnOfLostEnvFiles,
    ];

    /// <exception cref="UseCaseException">A rule refuses it.</exception>
    public static Admitted Admit(Proposal proposal)
    {
        var admitted = new Admitted(new StoreTransaction(), []);
        var observer = Observer.Value;
        foreach (var rule in Rules)
        {
            if (observer is null)
            {
                rule(proposal, admitted);
            }
            else
            {
                observer(rule, proposal, admitted);
            }
        }

        foreach (var (stored, next) in proposal.Services)
        {
            if (stored is null)
            {
                admitted.Transaction.Create(next);
            }
            else
            {
                admitted.Transaction.Update(next);
            }
        }

        return admitted;
    }
}

/// <summary>A service as it was stored, and the warnings of its admission.</summary>
public sealed record AdmittedService(Service Service, IReadOnlyList<string> Warnings);

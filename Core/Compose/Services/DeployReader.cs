using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Compose.Grammars;
using SwarmOrleans.Compose.Stacks;
using SwarmOrleans.Compose.Yaml;
using SwarmOrleans.Contracts;
using Condition = SwarmOrleans.Contracts.RestartPolicy.Types.RestartCondition;

namespace SwarmOrleans.Compose.Services;

/// <summary>Reads a service's <c>deploy</c> section: mode, placement, and restart and update policies.</summary>
internal static class DeployReader
{
    /// <summary>How many tasks there are. Files of a single machine say it under <c>scale</c>, which counts where <c>deploy</c> says nothing.</summary>
    public static void SetMode(ServiceSpec spec, MapReader deploy, ulong? scale)
    {
        var replicas = deploy.Whole("replicas");
        var mode = deploy.Text("mode") ?? "replicated";
        if (replicas is not null && mode is "global" or "global-job")
        {
            throw new StackFileException(deploy.Value("replicas")!.Location, "deploy.replicas: cannot be used with a global service");
        }

        replicas ??= scale;
        switch (mode)
        {
            case "replicated":
                spec.Replicated = new ReplicatedService { Replicas = replicas ?? 1 };
                break;
            case "global":
                spec.Global = new GlobalService();
                break;
            case "replicated-job":
                spec.ReplicatedJob = new ReplicatedJob { MaxConcurrent = replicas ?? 1, TotalCompletions = replicas ?? 1 };
                break;
            case "global-job":
                spec.GlobalJob = new GlobalJob();
                break;
            default:
                throw new StackFileException(deploy.Value("mode")!.Location, $"deploy.mode: \"{mode}\" is unknown; use replicated, global, replicated-job, global-job");
        }
    }

    public static Placement Placement(MapReader deploy)
    {
        var placement = new Placement();
        if (deploy.Map("placement") is not { } map)
        {
            return placement;
        }

        placement.Constraints.AddRange(map.Texts("constraints"));
        placement.MaxReplicas = map.Whole("max_replicas_per_node") ?? 0;
        foreach (var value in map.List("preferences"))
        {
            var preference = map.MapOf("preferences", value);
            placement.Preferences.Add(new PlacementPreference { Spread = new SpreadOver { SpreadDescriptor = preference.Text("spread") ?? "" } });
            preference.End();
        }

        map.End();
        return placement;
    }

    /// <summary>The restart policy of <c>deploy</c>, else what <c>restart</c> says.</summary>
    public static RestartPolicy? Restart(MapReader deploy, string? restart, MapReader service)
    {
        if (deploy.Map("restart_policy") is { } map)
        {
            var policy = new RestartPolicy
            {
                Condition = ConditionOf(map),
                Delay = map.Duration("delay"),
                MaxAttempts = map.Whole("max_attempts") ?? 0,
                Window = map.Duration("window"),
            };
            map.End();
            return policy;
        }

        var (word, attempts) = (restart ?? "").Split(':', 2) is [var first, var second] ? (first, second) : (restart ?? "", "");
        if (word == "no")
        {
            service.NoteCorrection(service.Value("restart")!.Location, "restart: \"no\" runs the service once");
        }

        return word switch
        {
            "" => null,
            "no" => new RestartPolicy { Condition = Condition.None },
            "always" or "unless-stopped" => new RestartPolicy { Condition = Condition.Any },
            "on-failure" => new RestartPolicy
            {
                Condition = Condition.OnFailure,
                MaxAttempts = attempts.Length == 0 ? 0 : service.ParseOf("restart", new StackScalar(service.Location, attempts, true), Quantities.Whole),
            },
            _ => throw new StackFileException(service.Value("restart")!.Location, $"restart: \"{restart}\" is unknown; use no, always, unless-stopped or on-failure[:TIMES]"),
        };
    }

    public static UpdateConfig? Update(MapReader? map)
    {
        if (map is null)
        {
            return null;
        }

        var update = new UpdateConfig
        {
            Parallelism = map.Whole("parallelism") ?? 1,
            Delay = map.Duration("delay") ?? new Duration(),
            Monitor = map.Duration("monitor") is { } monitor && !monitor.Equals(new Duration()) ? monitor : null,
            MaxFailureRatio = map.Parse("max_failure_ratio", Quantities.Ratio),
            FailureAction = map.Word(
                "failure_action",
                ("pause", UpdateConfig.Types.FailureAction.Pause),
                ("continue", UpdateConfig.Types.FailureAction.Continue),
                ("rollback", UpdateConfig.Types.FailureAction.Rollback)) ?? default,
            Order = map.Word("order", ("stop-first", UpdateConfig.Types.UpdateOrder.StopFirst), ("start-first", UpdateConfig.Types.UpdateOrder.StartFirst)) ?? default,
        };
        map.End();
        return update;
    }

    private static Condition ConditionOf(MapReader policy)
    {
        List<(string, Condition)> words =
            [("any", Condition.Any), ("none", Condition.None), ("on-failure", Condition.OnFailure)];
        if (policy.IsProject)
        {
            words.AddRange([("always", Condition.Any), ("unless-stopped", Condition.Any), ("no", Condition.None)]);
        }

        return policy.Word("condition", words.ToArray()) ?? Condition.Any;
    }
}

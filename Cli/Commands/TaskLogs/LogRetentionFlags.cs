using System.CommandLine;
using SwarmOrleans.Cli.Contexts;
using SwarmOrleans.Cli.Objects;
using SwarmOrleans.Cli.Output;
using SwarmOrleans.Cli.Progress;
using SwarmOrleans.Contracts;
using SwarmOrleans.Utilities.Texts;

namespace SwarmOrleans.Cli.Commands.TaskLogs;

/// <summary>The flags of <c>cluster update</c> for saved logs.</summary>
internal sealed class LogRetentionFlags
{
    private readonly Option<string?> _age = new("--log-retention")
    {
        Description = "how long nodes keep the logs of tasks; default 7d, or 0 to delete them and save none",
    };

    private readonly Option<string?> _quota = new("--log-quota")
    {
        Description = "maximum size of each node's saved logs; 0 for the default of 1g, or 5% of a smaller disk",
    };

    public static string Describe(LogRetention? retention)
    {
        var quota = retention is { QuotaBytes: > 0 } ? ByteSize.Format(retention.QuotaBytes) : "the default quota";
        return retention?.MaxAge switch
        {
            { Seconds: 0 } => "off",
            null => $"168h0m0s, within {quota} on each node",
            var age => $"{Text.Span(age)}, within {quota} on each node",
        };
    }

    public void AddTo(Command command)
    {
        command.Add(_age);
        command.Add(_quota);
    }

    public void Apply(ParseResult result, ClusterSpec spec)
    {
        var age = result.GetValue(_age);
        var quota = result.GetValue(_quota);
        if (age is null && quota is null)
        {
            return;
        }

        spec.LogRetention ??= new LogRetention();
        if (age is not null)
        {
            spec.LogRetention.MaxAge = Durations.ParseWithDays(_age.Name, age);
        }

        if (quota is not null)
        {
            spec.LogRetention.QuotaBytes = Sizes.Parse(_quota.Name, quota);
        }
    }
}

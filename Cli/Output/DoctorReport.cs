using System.Globalization;
using Google.Protobuf.Collections;
using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;
using Outcome = SwarmOrleans.Contracts.NodeExamination.Types.Outcome;

namespace SwarmOrleans.Cli.Output;

/// <summary>Prints the findings of <c>doctor</c>.</summary>
internal static class DoctorReport
{
    // In a larger swarm, only findings are of interest; --output json has the rest.
    private const int MaxRows = 50;

    /// <summary>The measurements as tables, and the findings.</summary>
    public static void Write(Diagnosis diagnosis, TextWriter output)
    {
        var managers = new TextTable("Manager", "Version", "Disk fsync", "MTU", "Certificate expiry");
        var paths = new TextTable("From", "To", "Round trip", "Clock offset");
        foreach (var manager in diagnosis.Managers)
        {
            managers.Add(
                manager.Hostname,
                manager.Version,
                Milliseconds(manager.DiskFlush),
                manager.Mtu > 0 ? manager.Mtu.ToString(CultureInfo.InvariantCulture) : "",
                manager.CertificateExpiry.ToDateTimeOffset().ToString("u", CultureInfo.InvariantCulture));
            foreach (var path in manager.Ways)
            {
                paths.Add(manager.Hostname, path.Hostname, path.Problem.Length > 0 ? "no response" : Milliseconds(path.RoundTrip), Milliseconds(path.ClockAhead, "+0.0;-0.0;0.0"));
            }
        }

        managers.WriteTo(output);
        output.WriteLine();
        if (diagnosis.Managers.Any(m => m.Ways.Count > 0))
        {
            paths.WriteTo(output);
            output.WriteLine();
        }

        WriteNodes(diagnosis.Nodes, output);
        WriteTaskChecks(diagnosis.Nodes, output);
        WriteForeignContainers(diagnosis.Nodes, output);
        foreach (var group in ProblemGroup.Of([.. EntriesOf(diagnosis)]))
        {
            foreach (var entry in group.Effects.Prepend(group.Root))
            {
                ProblemEntry.Write(output, group, entry, entry.Cause);
            }
        }

        if (diagnosis.Findings.Count > MaxRows)
        {
            output.WriteLine($"{diagnosis.Findings.Count - MaxRows} more: --output json shows all");
        }

        if (diagnosis.Findings.Count == 0)
        {
            output.WriteLine(ProblemEntry.VerdictOn(diagnosis.Pending));
        }
    }

    // The advice and the findings, each with its whole line as the cause.
    private static IEnumerable<Problem> EntriesOf(Diagnosis diagnosis)
    {
        var found = diagnosis.Findings.SelectMany(finding => finding.ProblemIds).ToHashSet();
        var others = diagnosis.Problems.Where(problem => !found.Contains(problem.Id));
        foreach (var advice in others.Where(problem => problem.Severity == Problem.Types.Severity.Advice).Take(MaxRows))
        {
            yield return new Problem(advice) { Cause = $"Advice for {advice.Object.Title()}: {advice.Cause}" };
        }

        foreach (var finding in diagnosis.Findings.Take(MaxRows))
        {
            var problem = diagnosis.Problems.FirstOrDefault(p => p.Id == finding.ProblemIds.FirstOrDefault()) ?? new();
            var line = $"{finding.Hostname}: {finding.Text}";
            yield return new Problem(problem) { Cause = line, Remedy = finding.Remedy };
        }
    }

    private static void WriteNodes(RepeatedField<NodeExamination> nodes, TextWriter output)
    {
        if (nodes.Count > MaxRows)
        {
            output.WriteLine($"{nodes.Count(n => n.Outcome == Outcome.Examined)} of {nodes.Count} nodes were checked.");
            output.WriteLine();
            return;
        }

        var (table, links) = (new TextTable("Node", "Version", "Disk fsync", "MTU", "Engine", "Manager", "Round trip", "Clock offset", "Certificate expiry"), new TextTable("Overlay from", "To", "Round trip", "Full-size packets"));
        foreach (var node in nodes.OrderBy(n => n.Hostname, StringComparer.Ordinal))
        {
            table.Add(
                node.Hostname,
                node.Outcome == Outcome.Examined ? node.Version : Describe(node.Outcome),
                Milliseconds(node.DiskFlush),
                node.Mtu > 0 ? node.Mtu.ToString(CultureInfo.InvariantCulture) : "",
                node.EngineProblem.Length > 0 ? "no response" : node.Engine,
                node.Session?.Hostname ?? "",
                Milliseconds(node.Session?.RoundTrip),
                Milliseconds(node.Session?.ClockAhead is { } ahead ? Duration.FromTimeSpan(-ahead.ToTimeSpan()) : null, "+0.0;-0.0;0.0"),
                node.CertificateExpiry?.ToDateTimeOffset().ToString("u", CultureInfo.InvariantCulture) ?? "");
            foreach (var link in node.Links)
            {
                links.Add(node.Hostname, link.Hostname, link.Problem.Length > 0 ? "no response" : Milliseconds(link.RoundTrip), link.Problem.Length > 0 ? "" : link.LosesLongRequests ? "dropped" : "ok");
            }
        }

        if (nodes.Count > 0)
        {
            table.WriteTo(output);
            output.WriteLine();
        }

        if (nodes.Any(n => n.Links.Count > 0))
        {
            links.WriteTo(output);
            output.WriteLine();
        }
    }

    private static void WriteTaskChecks(RepeatedField<NodeExamination> nodes, TextWriter output)
    {
        var rows = nodes.OrderBy(n => n.Hostname, StringComparer.Ordinal).SelectMany(n => n.TaskChecks.Select(c => (n.Hostname, Check: c))).ToList();
        if (rows.Count is 0 or > MaxRows)
        {
            return;
        }

        var table = new TextTable("Node", "Network", "Checked in task", "DNS", "Peer");
        foreach (var (node, check) in rows)
        {
            table.Add(node, check.Network, check.TaskId, check.DnsProblem.Length > 0 ? "failed" : "ok", check.PeerProblem.Length > 0 ? "failed" : "ok");
        }

        table.WriteTo(output);
        output.WriteLine();
    }

    private static void WriteForeignContainers(RepeatedField<NodeExamination> nodes, TextWriter output)
    {
        var table = new TextTable("Node", "Containers left alone", "Reason");
        var rows = 0;
        foreach (var node in nodes.OrderBy(n => n.Hostname, StringComparer.Ordinal))
        {
            foreach (var alike in node.ForeignContainers.GroupBy(c => c.Reason, c => c.Name).Take(MaxRows - rows))
            {
                var more = alike.Count() - 1;
                table.Add(node.Hostname, more > 0 ? $"{alike.First()} and {more} more" : alike.First(), alike.Key);
                rows++;
            }
        }

        if (rows > 0)
        {
            table.WriteTo(output);
            output.WriteLine();
        }
    }

    private static string Describe(Outcome outcome) => outcome switch
    {
        Outcome.Silent => "timed out",
        Outcome.Engine => "Docker Engine",
        _ => "not checked",
    };

    private static string Milliseconds(Duration? time, string format = "0.0") =>
        time is null ? "" : $"{time.ToTimeSpan().TotalMilliseconds.ToString(format, CultureInfo.InvariantCulture)} ms";
}

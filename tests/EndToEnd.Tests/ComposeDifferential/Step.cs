using System.Globalization;

namespace SwarmOrleans.Tests.EndToEnd.ComposeDifferential;

/// <summary>Something that happens to a project on both hosts.</summary>
internal abstract record Step
{
    /// <summary>What follows <c>docker-compose</c> and <c>swarmctl compose</c> in a shell.</summary>
    public sealed record Command(string Line) : Step
    {
        /// <summary>It runs a program, whose output and exact exit status count.</summary>
        public bool IsRun => Line.StartsWith("run ", StringComparison.Ordinal);

        /// <summary>Its output counts.</summary>
        public bool IsQuery => Line.StartsWith("port ", StringComparison.Ordinal);

        public bool DeletesVolumes => Line == "down -v";

        /// <summary>The number that the command may scale a service to; null if it scales none.</summary>
        public int? ReplicasOf(Server server)
        {
            var words = Line.Split(' ');
            var prefix = $"{server.Key}=";
            if (Array.Find(words, word => word.StartsWith(prefix, StringComparison.Ordinal)) is { } scale)
            {
                return int.Parse(scale[prefix.Length..], CultureInfo.InvariantCulture);
            }

            return words[0] is "up" or "scale" ? server.Replicas : null;
        }

        public override string ToString() => $"compose {Line}";
    }

    /// <summary>The file changes.</summary>
    public sealed record Edit(string Description, Project Project) : Step
    {
        public override string ToString() => $"edit: {Description}";
    }

    /// <summary>SIGKILL, from outside the engine, for the service's first running container.</summary>
    public sealed record Crash(string Key) : Step
    {
        public override string ToString() => $"kill -9 {Key}";
    }

    /// <summary>A tool stops the service's first running container through the engine.</summary>
    public sealed record ToolStop(string Key) : Step
    {
        public override string ToString() => $"docker stop {Key}";
    }

    public sealed record EngineRestart : Step
    {
        public override string ToString() => "restart the engine";
    }
}

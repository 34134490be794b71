using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Tests.Simulation.Attachment;

/// <summary>A service of the Compose file.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Image">Its image, up to the number of its version.</param>
/// <param name="Target">Where it keeps its rows, unless PGDATA says otherwise.</param>
/// <param name="Source">A volume or host path; empty for an anonymous volume, and null for no mount.</param>
internal sealed record FileEntry(string Name, string Image, string Target, string? Source)
{
    public const string Project = "site";
    public const string ConsentLabel = "swarmorleans.leave-data";

    public int Version { get; init; }

    public string? DataDirectory { get; init; }

    /// <summary>The value of its label <see cref="ConsentLabel"/>; null for no label.</summary>
    public string? Consent { get; init; }

    public bool Keeps(Place place) => Source == SourceOf(place)
        && (Source is null || Place.DirectoryOf(Target, DataDirectory) == place.Directory);

    /// <summary>Whether its label names the volume of a place, or a directory in it.</summary>
    public bool Names(Place place) =>
        place.Name is { } name && $"{Consent}/".StartsWith($"{name}/", StringComparison.Ordinal);

    public FileEntry At(Place place) => this with { Source = SourceOf(place), DataDirectory = place.DataDirectory };

    public ServiceSpec ToSpec(bool restartsInPlace)
    {
        var container = new ContainerSpec { Image = $"{Image}{Version}" };
        container.Env.AddRange(DataDirectory is null ? [] : [Place.DataVariable + DataDirectory]);
        if (Source is not null)
        {
            var type = LocalMounts.IsBind(Source) ? Mount.Types.Type.Bind : Mount.Types.Type.Volume;
            container.Mounts.Add(new Mount { Type = type, Source = Source, Target = Target });
        }

        var annotations = new Annotations { Name = Name, Labels = { ["com.docker.stack.namespace"] = Project } };
        if (Consent is not null)
        {
            annotations.Labels[ConsentLabel] = Consent;
        }

        const RestartPolicy.Types.RestartCondition Always = RestartPolicy.Types.RestartCondition.Any;
        return new ServiceSpec
        {
            Annotations = annotations,
            Replicated = new ReplicatedService { Replicas = 1 },
            Update = new UpdateConfig
            {
                FailureAction = UpdateConfig.Types.FailureAction.Rollback,
                Monitor = Duration.FromTimeSpan(TimeSpan.FromSeconds(10)),
            },
            Task = new TaskSpec
            {
                Container = container,
                Project = new ProjectService { Project = Project, Service = Name },
                Restart = new RestartPolicy { Condition = Always, InPlace = restartsInPlace },
            },
        };
    }

    private static string? SourceOf(Place place) => place.IsAnonymous ? "" : place.Source;
}

using SwarmOrleans.Compose.Stacks;
using SwarmOrleans.Compose.Variables;
using SwarmOrleans.Compose.Yaml;

namespace SwarmOrleans.Compose.Projects;

/// <summary>A Compose project, read as a stack.</summary>
/// <param name="Name">Also the stack's name.</param>
/// <param name="Directory">The project directory.</param>
/// <param name="Model">The merged files in long syntax, with the enabled services.</param>
/// <param name="Stack">The specs of the enabled services.</param>
/// <param name="Services">Which services are enabled and selected.</param>
/// <param name="Unsupported">An error for each key that would change behaviour and cannot be honoured.</param>
internal sealed record Project(string Name, string Directory, StackMap Model, Stack Stack, ServiceGraph Services, IReadOnlyList<string> Unsupported)
{
    /// <summary>The images that the enabled services build.</summary>
    public IReadOnlyList<Building.ImageBuild> Builds { get; init; } = [];

    /// <summary>The value of <see cref="ProjectReader.ParallelLimitVariable"/>, which .env can set too.</summary>
    public string? ParallelLimit { get; init; }

    /// <summary>The sources of the writable bind mounts of the services that are not enabled.</summary>
    public IReadOnlyList<string> DisabledWrites { get; init; } = [];

    /// <summary>The first of its files, as the command line names it.</summary>
    public string FirstFile { get; init; } = "";

    /// <summary>The sources of the bind mounts that were written as relative paths.</summary>
    public IEnumerable<string> RelativeSources => Model["services"].Children().SelectMany(s => s.Value.Child("volumes").AsItems())
        .Where(m => m.Child(Loading.LongMounts.RelativeKey) is not null).Select(m => m.Child("source").AsText()).OfType<string>();

    /// <summary>One file with the selected services that deploys to the same result.</summary>
    public string Print(bool asJson)
    {
        var file = TreeInterpolation.Escape(Model.Rewrite("services", all => ProjectReader.Only(all, Services.Selected)).With(ProjectReader.DirectoryKey, Model.NewText(Directory)));
        return asJson ? YamlText.WriteJson(file) : YamlText.Write(file);
    }
}

/// <summary>What a command line says about a project.</summary>
/// <param name="Contents">Name and content of each file; at least one.</param>
/// <param name="Directory">The project directory.</param>
/// <param name="ValueOf">The variables that configure the client: those of the shell and the env files.</param>
internal sealed record ProjectSource(IReadOnlyList<(string File, byte[] Content)> Contents, string Directory, Func<string, string?> ValueOf)
{
    public string? Name { get; init; }

    public IReadOnlyList<string> Profiles { get; init; } = [];

    public IReadOnlyList<string> Services { get; init; } = [];

    public IReadOnlyList<string> IgnoredKeys { get; init; } = [];

    /// <summary><c>--compatibility</c> is given.</summary>
    public bool HasLegacyNames { get; init; }

    /// <summary>The variables for interpolation; null for those of <see cref="ValueOf"/>.</summary>
    public VariableSources? Variables { get; init; }
}

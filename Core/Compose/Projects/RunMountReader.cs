using SwarmOrleans.Compose.Grammars;
using SwarmOrleans.Compose.Loading;
using SwarmOrleans.Compose.Stacks;
using SwarmOrleans.Compose.Yaml;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Compose.Projects;

/// <summary>Reads a value of <c>compose run --volume</c> like an entry of a service's <c>volumes</c>.</summary>
internal static class RunMountReader
{
    public const string Flag = "--volume";

    /// <param name="project">Declares volumes. Any other name is taken as it is.</param>
    /// <param name="text">The value.</param>
    /// <param name="files">Resolves paths.</param>
    /// <param name="workingDirectory">The base of a relative source.</param>
    public static Mount Read(Project project, string text, IStackFiles files, string workingDirectory)
    {
        var parts = text.Split(':');
        if (parts.Length > 3 || parts.Contains("") || !parts.Take(2).Last().StartsWith('/'))
        {
            throw new InvalidValueException(Flag, text, "must be [SOURCE:]TARGET[:MODE], with an absolute target");
        }

        var warnings = new Warnings();
        var directory = StackDirectory.At(files, workingDirectory);
        var value = new StackScalar(new SourceLocation(Flag, 1, 1), text, IsQuoted: true);
        var mount = LongMounts.Apply(value, directory, warnings);
        if (warnings.Notes.Count > 0)
        {
            throw new InvalidValueException(Flag, text, "has an unknown mode");
        }

        var volumes = project.Model["volumes"] as StackMap ?? value.NewMap();
        var name = mount.Child("type").AsText() == "volume" ? mount.Child("source").AsText() : null;
        if (name is not null && volumes[name] is null)
        {
            if (!LocalMounts.IsVolumeName(name))
            {
                throw new InvalidValueException(Flag, text, "must start with a volume's name, a dot or a slash");
            }

            volumes = volumes.With(name, value.NewMap(("external", LongSyntax.True(value))));
        }

        var service = value.NewMap(("image", value.NewText("none")), ("volumes", value.NewList([mount])));
        var model = value.NewMap(("services", value.NewMap(("run", service))), ("volumes", volumes));
        var reader = new StackReader(project.Name, files, _ => null);
        return reader.Read(MapReader.ForProject(model, warnings), directory).Services[0].Task.Container.Mounts[0];
    }
}

using SwarmOrleans.Contracts;

namespace SwarmOrleans.Compose.Stacks;

/// <summary>Names and labels by which the objects of a stack are known, the same as Docker's: a stack can be changed with either client.</summary>
public static class StackNames
{
    /// <summary>The label whose value is the stack's name.</summary>
    public const string StackLabel = "com.docker.stack.namespace";

    /// <summary>Takes the place of <see cref="StackLabel"/> on an object that outlives its stack.</summary>
    public const string RetainedLabel = "swarmorleans.retained-for";

    /// <summary>The label with the image as the file names it.</summary>
    public const string ImageLabel = "com.docker.stack.image";

    /// <summary>The name of an object that the file calls <paramref name="key"/>.</summary>
    public static string Scoped(string stack, string key) => $"{stack}_{key}";

    internal static string Service(string stack, string key, bool isProject) =>
        isProject ? Projects.ProjectNames.Service(stack, key) : Scoped(stack, key);

    internal static Annotations Annotations(string stack, string name, IEnumerable<(string Name, string? Text)> labels)
    {
        var annotations = new Annotations { Name = name };
        Label(annotations.Labels, stack, labels);
        return annotations;
    }

    internal static void Label(IDictionary<string, string> into, string stack, IEnumerable<(string Name, string? Text)> labels)
    {
        foreach (var (name, text) in labels)
        {
            into[name] = text ?? "";
        }

        into[StackLabel] = stack;
    }
}

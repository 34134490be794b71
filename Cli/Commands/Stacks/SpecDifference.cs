using Google.Protobuf;
using Google.Protobuf.Reflection;

namespace SwarmOrleans.Cli.Commands.Stacks;

/// <summary>A field-by-field diff of two messages.</summary>
internal static class SpecDifference
{
    private const string Nothing = "(none)";

    /// <summary>Lines like <c>task.container.image: redis:6 -> redis:7</c>.</summary>
    public static IEnumerable<string> Of(IMessage? old, IMessage? next, string path = "")
    {
        var descriptor = (old ?? next)!.Descriptor;
        foreach (var field in descriptor.Fields.InDeclarationOrder())
        {
            var (before, after) = (ValueOf(field, old), ValueOf(field, next));
            var place = path.Length == 0 ? field.Name : $"{path}.{field.Name}";
            if (Equals(before, after))
            {
                continue;
            }

            if (field is { FieldType: FieldType.Message, IsRepeated: false } && (before ?? after) is IMessage)
            {
                foreach (var line in Of((IMessage?)before, (IMessage?)after, place))
                {
                    yield return line;
                }
            }
            else if (field.IsRepeated)
            {
                var (former, present) = (Items(before), Items(after));
                foreach (var line in former.Except(present).Select(i => $"{place}: - {i}").Concat(present.Except(former).Select(i => $"{place}: + {i}")).DefaultIfEmpty($"{place}: reordered"))
                {
                    yield return line;
                }
            }
            else if (Format(before) != Format(after))
            {
                yield return $"{place}: {Format(before)} -> {Format(after)}";
            }
        }
    }

    private static object? ValueOf(FieldDescriptor field, IMessage? message) =>
        message is null || (field.ContainingOneof is { } oneof && oneof.Accessor.GetCaseFieldDescriptor(message) != field) ? null : field.Accessor.GetValue(message);

    // Of a list, or of a map with its keys.
    private static List<string> Items(object? value) => value switch
    {
        null => [],
        System.Collections.IDictionary map => [.. map.Keys.Cast<object>().Select(k => $"{k}={map[k]}")],
        _ => [.. ((System.Collections.IEnumerable)value).Cast<object>().Select(i => $"{i}")],
    };

    private static string Format(object? value) => value?.ToString() is { Length: > 0 } text and not ("[ ]" or "{ }") ? text : Nothing;
}

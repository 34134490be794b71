using System.Collections;
using Google.Protobuf;
using Google.Protobuf.Reflection;

namespace SwarmOrleans.Tests.Unit.SpecCoverage;

/// <summary>Lists the leaf fields of a message as paths, such as <c>task.container.image</c>.</summary>
internal static class SpecFields
{
    public static IEnumerable<string> Of(MessageDescriptor type, string prefix = "") =>
        type.Fields.InDeclarationOrder().SelectMany(f => IsLeaf(f) ? [prefix + f.Name] : Of(f.MessageType, $"{prefix}{f.Name}."));

    /// <summary>The fields that differ from their defaults.</summary>
    public static IEnumerable<string> SetIn(IMessage message, string prefix = "")
    {
        var empty = message.Descriptor.Parser.ParseFrom(ByteString.Empty);
        return message.Descriptor.Fields.InDeclarationOrder().SelectMany(field => field.Accessor.GetValue(message) switch
        {
            var value when Equals(value, field.Accessor.GetValue(empty)) => [],
            _ when IsLeaf(field) => [prefix + field.Name],
            IList items => items.Cast<IMessage>().SelectMany(item => SetIn(item, $"{prefix}{field.Name}.")),
            var value => SetIn((IMessage)value, $"{prefix}{field.Name}."),
        });
    }

    private static bool IsLeaf(FieldDescriptor field) =>
        field.FieldType != FieldType.Message || field.IsMap || field.MessageType.File.Package == "google.protobuf" || field.MessageType.Fields.InDeclarationOrder().Count == 0;
}

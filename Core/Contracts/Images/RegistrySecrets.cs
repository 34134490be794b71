using Google.Protobuf;
using Google.Protobuf.Reflection;

namespace SwarmOrleans.Contracts;

/// <summary>Redacts registry credentials from output.</summary>
public static class RegistrySecrets
{
    /// <summary>The message, from which all of them have been taken.</summary>
    public static IMessage Without(IMessage message)
    {
        if (message is ContainerSpec.Types.PullOptions options)
        {
            options.RegistryAuth = "";
            return message;
        }

        foreach (var field in message.Descriptor.Fields.InDeclarationOrder().Where(f => f.FieldType == FieldType.Message && !f.IsMap))
        {
            if (field.Accessor.GetValue(message) is var value && value is IMessage inner)
            {
                Without(inner);
            }
            else if (value is System.Collections.IEnumerable list)
            {
                list.OfType<IMessage>().ToList().ForEach(m => Without(m));
            }
        }

        return message;
    }
}

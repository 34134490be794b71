using SwarmOrleans.Contracts;

namespace SwarmOrleans.Compose.Grammars;

/// <summary>Networks that tasks are attached to: <c>NAME</c>, or <c>name=NAME,alias=web,driver-opt=key=value</c>. The target is what the user calls the network.</summary>
internal static class Attachments
{
    public static NetworkAttachmentConfig Parse(string field, string text)
    {
        if (!text.Contains('=', StringComparison.Ordinal))
        {
            return text.Length > 0 ? new NetworkAttachmentConfig { Target = text } : throw new InvalidValueException(field, text, "is not a network");
        }

        var attachment = new NetworkAttachmentConfig();
        foreach (var (key, value) in KeyValues.Parse(field, CsvFields.Parse(field, text)))
        {
            switch (key)
            {
                case "name":
                    attachment.Target = value;
                    break;
                case "alias":
                    attachment.Aliases.Add(value);
                    break;
                case "ip":
                    attachment.Addresses.Add(value);
                    break;
                case "driver-opt":
                    var (name, setting) = KeyValues.Parse(field, [value]).Single();
                    attachment.DriverAttachmentOpts[name] = setting;
                    break;
                default:
                    throw new InvalidValueException(field, key, "is unknown; use name, alias, driver-opt, ip");
            }
        }

        return attachment.Target.Length > 0 ? attachment : throw new InvalidValueException(field, text, "has no name");
    }
}

using System.Globalization;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Compose.Grammars;

/// <summary>GPU requests as <c>docker run --gpus</c> takes them: <c>all</c>, <c>2</c>, or <c>driver=nvidia,"device=0,1",capabilities=compute</c>.</summary>
internal static class Gpus
{
    public const int All = -1;

    public static GpuRequest Parse(string field, string text)
    {
        var request = new GpuRequest();
        foreach (var part in CsvFields.Parse(field, text))
        {
            var (key, value) = part.Contains('=', StringComparison.Ordinal) ? KeyValues.Split(part) : ("count", part);
            switch (key)
            {
                case "count":
                    request.Count = Count(field, value);
                    break;
                case "driver":
                    request.Driver = value;
                    break;
                case "device":
                    request.DeviceIds.Add(value.Split(','));
                    break;
                case "capabilities":
                    request.Capabilities.Add(value.Split(','));
                    break;
                case "options":
                    KeyValues.Parse(field, CsvFields.Parse(field, value)).ToList().ForEach(o => request.Options[o.Key] = o.Value);
                    break;
                default:
                    throw new InvalidValueException(field, key, "is unknown; use count, device, driver, capabilities, options");
            }
        }

        if (request is { Count: 0, DeviceIds.Count: 0 })
        {
            request.Count = 1;
        }

        return request.Count == 0 || request.DeviceIds.Count == 0 ? request : throw new InvalidValueException(field, text, "has both a count and devices");
    }

    public static int Count(string field, string text) => text == "all" ? All
        : int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var count) && count > 0 ? count
        : throw new InvalidValueException(field, text, "must be all or a positive number");
}

namespace SwarmOrleans.Compose.Grammars;

/// <summary>A secret or config that a container gets as a file.</summary>
/// <param name="Source">Its name or id.</param>
/// <param name="Target">Name of the file; null for the source's.</param>
/// <param name="Uid">Owner.</param>
/// <param name="Gid">Group.</param>
/// <param name="Mode">Permissions.</param>
internal sealed record FileReference(string Source, string? Target = null, string Uid = "0", string Gid = "0", uint Mode = FileReference.ReadableByAll)
{
    public const uint ReadableByAll = 0x124;

    /// <summary><c>NAME[:FILE]</c>, or <c>source=NAME,target=FILE,uid=0,gid=0,mode=0444</c>.</summary>
    public static FileReference Parse(string field, string text)
    {
        if (!text.Contains('=', StringComparison.Ordinal))
        {
            var parts = text.Split(':', 2);
            return parts[0].Length > 0 && parts[^1].Length > 0
                ? new FileReference(parts[0], parts.Length == 2 ? parts[1] : null)
                : throw new InvalidValueException(field, text, "is not of the form NAME[:FILE]");
        }

        var reference = new FileReference("");
        foreach (var (key, value) in KeyValues.Parse(field, CsvFields.Parse(field, text)))
        {
            reference = key switch
            {
                "source" or "src" => reference with { Source = value },
                "target" => reference with { Target = value },
                "uid" => reference with { Uid = value },
                "gid" => reference with { Gid = value },
                "mode" => reference with { Mode = FileModes.Parse(field, value) },
                _ => throw new InvalidValueException(field, key, "is unknown; use source, target, uid, gid, mode"),
            };
        }

        return reference.Source.Length > 0 && reference.Target != "" ? reference : throw new InvalidValueException(field, text, "has no source, or an empty target");
    }
}

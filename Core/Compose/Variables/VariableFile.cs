using System.Text;
using System.Text.Json;
using SwarmOrleans.Compose.Stacks;
using SwarmOrleans.Compose.Yaml;

namespace SwarmOrleans.Compose.Variables;

/// <summary>A file of variables. If SOPS has encrypted it, it is decrypted once, when it is first needed.</summary>
internal sealed class VariableFile(string path, byte[] content, IStackFiles files)
{
    private readonly SopsFile? _encrypted = SopsFile.Recognize(path, content);

    public string Path => path;

    /// <summary>A pipe without content, as after a command that has failed. It does not count as read.</summary>
    public bool IsEmptyPipe { get; init; }

    /// <summary>In the format of <c>.env</c>.</summary>
    /// <exception cref="StackFileException">It cannot be decrypted.</exception>
    public byte[] Content => field ??= _encrypted is null ? content : Decrypt(_encrypted);

    /// <summary>It is decrypted from YAML or JSON, so <see cref="Content"/> has quotes that the file lacks.</summary>
    public bool IsMapping => _encrypted is { Format: "yaml" or "json" };

    private SourceLocation Start => new(path, 1, 1);

    /// <summary>SOPS leaves the names readable, except in its binary format.</summary>
    public bool MayDefine(string name) =>
        _encrypted is null or { Format: "binary" } || _encrypted.Text.Contains(name, StringComparison.Ordinal);

    private byte[] Decrypt(SopsFile file)
    {
        try
        {
            // Its dotenv output has no quotes, so a $ or # in a value would be misread.
            return IsMapping ? ToDotEnv(files.Decrypt(file, "json")) : files.Decrypt(file, file.Format);
        }
        catch (IOException e)
        {
            throw new StackFileException(Start, e.Message);
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException)
        {
            throw new StackFileException(Start, "the decrypted file must be one mapping of names to values");
        }
    }

    private byte[] ToDotEnv(byte[] json)
    {
        using var document = JsonDocument.Parse(json);
        var lines = new List<string>();
        foreach (var entry in document.RootElement.EnumerateObject())
        {
            if (entry.Value.ValueKind is JsonValueKind.Object or JsonValueKind.Array || !DotEnv.IsName(entry.Name))
            {
                throw new StackFileException(Start, $"\"{entry.Name}\" must be a variable's name with a single value");
            }

            var isText = entry.Value.ValueKind is JsonValueKind.String or JsonValueKind.Null;
            lines.Add(DotEnv.Line(entry.Name, isText ? entry.Value.GetString() ?? "" : entry.Value.GetRawText()));
        }

        return Encoding.UTF8.GetBytes(string.Concat(lines));
    }
}

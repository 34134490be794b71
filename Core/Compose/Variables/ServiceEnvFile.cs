using SwarmOrleans.Compose.Grammars;
using SwarmOrleans.Compose.Stacks;
using SwarmOrleans.Compose.Yaml;
using SwarmOrleans.Contracts;
using Source = SwarmOrleans.Contracts.VariableOrigin.Types.Source;

namespace SwarmOrleans.Compose.Variables;

/// <summary>One entry of a service's <c>env_file</c> or <c>label_file</c>.</summary>
/// <param name="Key">Which of the two.</param>
/// <param name="Path">The file's whole path.</param>
/// <param name="Location">Where the entry stands.</param>
/// <param name="Warnings">Those of the stack.</param>
internal sealed record ServiceEnvFile(string Key, string Path, SourceLocation Location, Warnings Warnings)
{
    /// <summary>Quotes, comments and references stay in the values.</summary>
    public bool IsRaw { get; init; }

    /// <summary>The value of <see cref="SopsFile.DecryptKey"/>.</summary>
    public bool? Decrypts { get; init; }

    /// <summary>The file may be missing, because stored variables stand in for it.</summary>
    public bool IsReplaced => IsEnvironment && Scope.Replaces(Path);

    private bool IsEnvironment => Key == "env_file";

    private VariableScope Scope => Warnings.Variables;

    /// <summary>Adds the file's variables, and the stored ones that override them.</summary>
    /// <param name="variables">Those of the service's earlier files.</param>
    /// <param name="content">Null if the file is missing.</param>
    /// <param name="files">Decrypts.</param>
    /// <param name="valueOf">For a name without a value in a raw file.</param>
    /// <returns>The values that were taken as they are written.</returns>
    public Dictionary<string, string> AddTo(
        DotEnv variables, byte[]? content, IStackFiles files, Func<string, string?> valueOf)
    {
        if (content is null)
        {
            Scope.Log.Add(new VariableUse("", Source.MissingFile, Path));
        }
        else
        {
            Scope.MarkRead(Path);
        }

        var decrypted = content is not null && IsEnvironment ? Decrypt(content, files) : null;
        var text = decrypted?.Content ?? content ?? [];
        var isRaw = IsRaw && decrypted is not { IsMapping: true };
        var defined = isRaw ? ReadRaw(variables, text, valueOf) : variables.Read(Path, text);
        foreach (var (name, value) in IsEnvironment ? Scope.StoredFor(Path, defined) : [])
        {
            variables.Set(name, value, new VariableUse(name, Source.Stored, Path));
            defined.Remove(name);
        }

        return isRaw ? defined : [];
    }

    private Dictionary<string, string> ReadRaw(DotEnv variables, byte[] content, Func<string, string?> valueOf)
    {
        var lines = StackFileException.At(
            Location,
            () => new Grammars.Variables(valueOf).ParseFile(Key, Path, TextFiles.Decode(Key, Path, content)).ToList());
        var defined = new Dictionary<string, string>(StringComparer.Ordinal);
        foreach (var (name, value) in lines.Select(KeyValues.Split))
        {
            defined[name] = value;
            variables.Set(name, value, VariableUse.InFile(Path, name, value));
        }

        return defined;
    }

    // Null for a file that is used as it is.
    private VariableFile? Decrypt(byte[] content, IStackFiles files)
    {
        var isEncrypted = SopsFile.Recognize(Path, content) is not null;
        if (Decrypts == true && !isEncrypted)
        {
            throw new StackFileException(Location, $"{SopsFile.DecryptKey}: {Path} is not encrypted with SOPS");
        }

        if (Decrypts == false || !isEncrypted)
        {
            return null;
        }

        if (Decrypts == true || Scope.FileAt(Path) is not null)
        {
            return Scope.FileAt(Path) ?? new VariableFile(Path, content, files);
        }

        var message = $"{Key}: {Path} is encrypted with SOPS, so the service would get ciphertext; "
            + $"write the entry as {{path: FILE, {SopsFile.DecryptKey}: true}}, or with false to pass that on";
        if (Scope.IsForDeployment)
        {
            throw new StackFileException(Location, message);
        }

        Warnings.Note(Location, message);
        return null;
    }
}

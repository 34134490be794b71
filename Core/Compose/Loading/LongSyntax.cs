using SwarmOrleans.Compose.Grammars;
using SwarmOrleans.Compose.Merging;
using SwarmOrleans.Compose.Stacks;
using SwarmOrleans.Compose.Yaml;

namespace SwarmOrleans.Compose.Loading;

/// <summary>Rewrites an interpolated Compose file so that each setting has one form and each path is absolute. Files from different directories can then be merged.</summary>
internal sealed class LongSyntax(StackDirectory directory, LoadLimits limits, Warnings warnings)
{
    private static readonly string[] Pairs = ["services.*.environment", "services.*.sysctls", "services.*.deploy.labels", "*.*.labels", "*.*.driver_opts", "services.*.logging.options",
        "services.*.build.args", "services.*.build.labels", "services.*.build.additional_contexts"];
    private static readonly string[] Lists = ["dns", "dns_search", "tmpfs", "env_file", "label_file"];
    private static readonly string[] Paths = ["services.*.env_file.*.path", "services.*.label_file.*", "services.*.extends.file", "secrets.*.file", "configs.*.file"];
    private static readonly string[] Keyed = ["ports", "volumes", "devices", "secrets", "configs", "env_file"];

    public StackMap Apply(StackMap file)
    {
        file = Pairs.Aggregate(file.Rewrite("services.*.build", v => v is StackScalar ? v.NewMap(("context", v)) : v), (map, path) => map.Rewrite(path, ToPairs))
            .Rewrite("services.*.build.context", ToContext).Rewrite("services.*.build.additional_contexts.*", ToContext);
        file = Lists.Aggregate(file, (map, key) => map.Rewrite($"services.*.{key}", v => v is StackScalar ? v.NewList([v]) : v))
            .Rewrite("services.*.env_file.*", v => v is StackScalar ? v.NewMap(("path", v)) : v)
            .Rewrite("services.*.extends", v => v is StackScalar ? v.NewMap(("service", v)) : v)
            .Rewrite("services.*.command", v => ToWords("command", v))
            .Rewrite("services.*.entrypoint", v => ToWords("entrypoint", v))
            .Rewrite("services.*.networks", v => ToMap(v, name => name.NewText(null)))
            .Rewrite("services.*.depends_on", v => ToMap(v, name => name.NewMap(("condition", name.NewText("service_started")), ("required", True(name)))))
            .Rewrite("services.*.extra_hosts", v => v is StackMap ? v.NewList(v.Children().SelectMany(h => h.Value.AsItems().Select(a => a.NewText($"{h.Key}={a.AsText()}")))) : v)
            .Rewrite("services.*.security_opt.*", v => v.AsText()?.Split(['=', ':'], 2) is ["seccomp", not ("unconfined" or "") and var path] ? v.NewText($"seccomp={directory.PathOf(path)}") : v)
            .Rewrite("services.*.ports", v => v is StackList list ? v.NewList(list.Items.SelectMany(ToPorts).Select(limits.Count)) : v)
            .Rewrite("services.*.volumes.*", v => LongMounts.Apply(v, directory, warnings))
            .Rewrite("volumes.*", v => LongMounts.ApplyToVolume(v, directory));
        file = Paths.Aggregate(file, (map, path) => map.Rewrite(path, v => v.AsText() is { } text ? v.NewText(directory.PathOf(text)) : v));
        return Keyed.Aggregate(file, (map, key) => map.Rewrite($"services.*.{key}", v => v is StackList list ? v.NewList(ProjectMerge.Unique(key, list.Items)) : v));
    }

    public static StackScalar True(StackValue origin) => new(origin.Location, "true", IsQuoted: false);

    private static StackValue ToMap(StackValue value, Func<StackValue, StackValue?> valueOf) =>
        value is StackList list ? list.NewMap(list.WithoutTags().Items.Select(i => (TextOf(i), valueOf(i)))) : value;

    private static string TextOf(StackValue item) => item.AsText() ?? throw new StackFileException(item.Location, "the list item must be a string; put it in quotes");

    private StackValue ToContext(StackValue value) => value.AsText() is { } text && !Building.BuildReader.IsRemote(text) ? value.NewText(directory.PathOf(text)) : value;

    private StackValue ToPairs(StackValue value) => value switch
    {
        StackList list => list.NewMap(from item in list.WithoutTags().Items let pair = TextOf(item).Split('=', 2) select (pair[0], (StackValue?)item.NewText(pair.ElementAtOrDefault(1)))),
        StackMap map => map.Rewrite("*", v => v is StackScalar { IsQuoted: false } plain ? v.NewText(Spell(plain)) : v),
        _ => value,
    };

    private string Spell(StackScalar plain)
    {
        var text = plain.Text is "True" or "TRUE" or "False" or "FALSE" ? plain.Text.ToLowerInvariant() : PlainNumbers.Format(plain.Text) ?? plain.Text;
        if (text != plain.Text)
        {
            warnings.Note(plain.Location, $"{plain.Text} is read as {text}; quote it to keep it unchanged");
        }

        return text;
    }

    private StackValue ToWords(string key, StackValue value)
    {
        if (value is not StackScalar scalar)
        {
            return value;
        }

        var (words, isCut) = StackFileException.At(value.Location, () => CommandWords.Parse(key, scalar.Text));
        if (isCut)
        {
            warnings.Note(value.Location, $"{key}: everything from the first unquoted ; & | < or > is dropped, as in Compose; use sh -c '…'");
        }

        return value.NewList(words.Select(value.NewText));
    }

    private static IEnumerable<StackValue> ToPorts(StackValue value) => value is not StackScalar { Tag: not MergeTag.Reset } scalar ? [value]
        : StackFileException.At(value.Location, () => Ports.Parse("ports", scalar.Text)).Select(port => value.NewMap(
            ("mode", value.NewText(port.PublishMode.ToString().ToLowerInvariant())),
            ("host_ip", port.HostIp.Length > 0 ? value.NewText(port.HostIp) : null),
            ("target", new StackScalar(value.Location, $"{port.TargetPort}", IsQuoted: false)),
            ("published", port.PublishedPort > 0 ? value.NewText($"{port.PublishedPort}") : null),
            ("protocol", value.NewText(port.Protocol.ToString().ToLowerInvariant()))));
}

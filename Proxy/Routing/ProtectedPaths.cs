using System.Text.RegularExpressions;
using SwarmOrleans.Contracts;
using System.Text;

namespace SwarmOrleans.Proxy;

/// <summary>
/// Keeps the rarer spellings of a protected path, which <see cref="PathAmbiguity"/> lets pass, from the other routes of
/// its host. Pure.
/// </summary>
internal static partial class ProtectedPaths
{
    private const int MaxDecodings = 4;

    /// <summary>Whether some server may read the target as a path of another route that is protected.</summary>
    /// <param name="target">The raw target.</param>
    /// <param name="route">The route that it matches.</param>
    /// <param name="routes">The host's routes, longest path first.</param>
    public static bool MayReach(string target, Route route, Route[] routes)
    {
        if (routes.Length == 1 || !route.Spec.IsForwarded)
        {
            return false;
        }

        // A plain path has one reading, by which it was routed.
        if (!route.Spec.StripPrefix && PlainPath().IsMatch(target))
        {
            return false;
        }

        List<string>? names = null;
        foreach (var other in routes)
        {
            if (other != route && other.Spec.IsProtected && other.ServiceId == route.ServiceId)
            {
                names ??= NamesOf(target.Split('?')[0]);
                if (Reaches(names, route.Spec, other.Spec))
                {
                    return true;
                }
            }
        }

        return false;
    }

    private static bool Reaches(List<string> names, ServiceRoute route, ServiceRoute guarded)
    {
        var climbs = names.Contains("..");
        if (climbs && (route.Path.Length > 0 || names.Contains(guarded.Path.Split('/')[^1])))
        {
            return true;
        }

        if (guarded.Path.Length > route.Path.Length && guarded.Covers(PathOf(names)))
        {
            return true;
        }

        // The task sees /api/admin as /admin.
        var isAlias = route is { StripPrefix: true }
            && guarded is { IsAuthenticated: true, StripPrefix: false, Path.Length: > 0 }
            && route.TargetPort == guarded.TargetPort
            && (route.BasicAuth != guarded.BasicAuth || route.ForwardAuth != guarded.ForwardAuth);
        return isAlias && guarded.Covers(PathOf(names.Skip(route.Path.AsSpan().Count('/'))));
    }

    private static string PathOf(IEnumerable<string> names) => $"/{string.Join('/', names)}";

    // The segments as the most lenient chain of servers reads them.
    private static List<string> NamesOf(string path)
    {
        var text = Ascii.IsValid(path) ? path : string.Concat(path.Select(c => c < 128 ? $"{c}" : $"%{(int)c:X2}"));
        for (var i = 0; i < MaxDecodings && text.Contains('%', StringComparison.Ordinal); i++)
        {
            text = Uri.UnescapeDataString(WideEscape().Replace(text, "%"));
        }

        var segments = string.Concat(Latin1Space().Replace(text, "").Select(Fold)).Split('/', '\\');
        return [.. segments.Select(NameOf).Where(name => name.Length > 0)];
    }

    private static string NameOf(string segment)
    {
        var visible = segment.Split(';', '?', '#', '\0')[0].Where(c => !char.IsControl(c) && c != '\uFEFF');
        var name = string.Concat(visible).Trim();
        return name == ".." ? name : name.TrimEnd('.', ' ');
    }

    // The characters that case folding or Unicode normalization turns into ASCII.
    private static char Fold(char c) => c switch
    {
        '\u0130' or '\u0131' => 'i',
        '\u017F' => 's',
        '\u212A' => 'k',
        >= '\uFF01' and <= '\uFF5E' => char.ToLowerInvariant((char)(c - '\uFF01' + '!')),
        _ => char.ToLowerInvariant(c),
    };

    [GeneratedRegex(@"\A(?>/[A-Za-z0-9._~-]*[A-Za-z0-9_~-])*/?(?:\?|\z)")]
    private static partial Regex PlainPath();

    [GeneratedRegex("%[uU]00")]
    private static partial Regex WideEscape();

    [GeneratedRegex("%85|%[aA]0")]
    private static partial Regex Latin1Space();
}

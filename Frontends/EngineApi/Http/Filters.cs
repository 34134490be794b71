using System.Text.Json;
using System.Text.RegularExpressions;
using Microsoft.AspNetCore.Http;
using SwarmOrleans.EngineApi.Json;

namespace SwarmOrleans.EngineApi.Http;

/// <summary>The <c>filters</c> of a list: names with values. Both spellings are read, <c>{"name":{"web":true}}</c> and <c>{"name":["web"]}</c>.</summary>
internal sealed class Filters
{
    private const int MaxValues = 10_000;

    private static readonly TimeSpan MatchTimeout = TimeSpan.FromMilliseconds(100);

    private readonly Dictionary<string, List<string>> _values;

    private Filters(Dictionary<string, List<string>> values) => _values = values;

    public bool IsEmpty => _values.Count == 0;

    /// <summary>The values of one filter; none when it is not given.</summary>
    public IReadOnlyList<string> this[string name] => _values.TryGetValue(name, out var values) ? values : [];

    /// <summary>Reads the filters of a request.</summary>
    /// <param name="query">The request's query.</param>
    /// <param name="allowed">The filters that the list knows.</param>
    /// <exception cref="ApiException">They are no JSON of either form, or one is not known.</exception>
    public static Filters Of(IQueryCollection query, params ReadOnlySpan<string> allowed)
    {
        var filters = Parse(query["filters"].ToString());
        foreach (var name in filters._values.Keys)
        {
            if (!allowed.Contains(name))
            {
                throw ApiException.BadRequest($"invalid filter '{name}'");
            }
        }

        return filters;
    }

    /// <summary>Label filters; the value is empty where only the key is asked for.</summary>
    public IEnumerable<KeyValuePair<string, string>> Labels(string name) => this[name]
        .Select(label => label.Split('=', 2))
        .Select(parts => new KeyValuePair<string, string>(parts[0], parts.Length > 1 ? parts[1] : ""));

    /// <summary>Label filters for the control API, which takes one value per key. All must hold, so conflicting values are joined into one that matches neither.</summary>
    public Dictionary<string, string> LabelMap(string name) => Labels(name).GroupBy(l => l.Key, l => l.Value)
        .ToDictionary(key => key.Key, values => string.Join('\0', values.Where(v => v.Length > 0).Distinct()));

    /// <summary>Whether the filter is absent, or one of its patterns matches the text.</summary>
    public bool MatchesPattern(string name, string text) => this[name].Count == 0 || this[name].Any(pattern => IsMatch(text, pattern));

    /// <summary>The values of a filter as those of an enumeration.</summary>
    /// <exception cref="ApiException">A word is not known; the status is the one that clients of the engine expect.</exception>
    public IEnumerable<T> Words<T>(string name, EnumNames<T> words)
        where T : struct, Enum => this[name].Select(word => words.TryParse(word, out var value)
            ? value
            : throw new ApiException(StatusCodes.Status500InternalServerError, $"Invalid {name} filter: '{word}'"));

    /// <summary>A copy with the values of one filter replaced.</summary>
    public Filters With(string name, IEnumerable<string> values) => new(new(_values) { [name] = [.. values] });

    /// <summary>The value of the <c>filters</c> parameter for a request to the engine.</summary>
    public string ToJson() => JsonSerializer.Serialize(
        _values.Where(f => f.Value.Count > 0)
            .ToDictionary(f => f.Key, f => f.Value.Distinct().ToDictionary(v => v, _ => true)),
        PlainJson.Default.Filters);

    /// <summary>Parses filters of any name.</summary>
    public static Filters Parse(string text)
    {
        var values = new Dictionary<string, List<string>>(StringComparer.Ordinal);
        if (text is "" or "null")
        {
            return new Filters(values);
        }

        try
        {
            using var json = JsonDocument.Parse(text);
            var count = 0;
            foreach (var filter in json.RootElement.EnumerateObject().Where(f => f.Value.ValueKind != JsonValueKind.Null))
            {
                var list = filter.Value.ValueKind == JsonValueKind.Array
                    ? filter.Value.EnumerateArray().Select(v => v.GetString() ?? throw Invalid()).ToList()
                    : filter.Value.EnumerateObject().Select(v => v.Name).ToList();
                values[filter.Name] = (count += list.Count) <= MaxValues ? list : throw ApiException.BadRequest($"filters: at most {MaxValues} values are allowed");
            }
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException)
        {
            throw Invalid();
        }

        return new Filters(values);
    }

    // A substring or a regular expression.
    private static bool IsMatch(string text, string pattern)
    {
        try
        {
            return text.Contains(pattern, StringComparison.Ordinal) || Regex.IsMatch(text, pattern, RegexOptions.NonBacktracking, MatchTimeout);
        }
        catch (Exception e) when (e is ArgumentException or NotSupportedException or RegexMatchTimeoutException)
        {
            return false;
        }
    }

    private static ApiException Invalid() => ApiException.BadRequest("invalid filter");
}

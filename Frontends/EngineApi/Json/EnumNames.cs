using System.Collections.Frozen;
using System.Text.Json;

namespace SwarmOrleans.EngineApi.Json;

/// <summary>The API's names for the values of an enumeration.</summary>
/// <typeparam name="T">The enumeration.</typeparam>
internal sealed class EnumNames<T>
    where T : struct, Enum
{
    private readonly FrozenDictionary<T, JsonEncodedText> _words;
    private readonly FrozenDictionary<string, T> _values;
    private readonly Func<string, string>? _refusal;

    /// <param name="refusal">The message for an unknown word; null where the first value is taken instead.</param>
    /// <param name="words">Values and their words.</param>
    public EnumNames(Func<string, string>? refusal, params (T Value, string Word)[] words)
    {
        _refusal = refusal;
        _words = words.ToFrozenDictionary(w => w.Value, w => JsonEncodedText.Encode(w.Word));
        _values = words.ToFrozenDictionary(w => w.Word, w => w.Value, StringComparer.OrdinalIgnoreCase);
    }

    /// <summary>The value that an empty word means.</summary>
    public T Default { get; init; }

    public JsonEncodedText Word(T value) => _words.TryGetValue(value, out var word) ? word : JsonEncodedText.Encode(value.ToString());

    public bool TryParse(string word, out T value) => _values.TryGetValue(word, out value);

    /// <summary>Reads a word.</summary>
    public T Read(JsonElement json)
    {
        var word = JsonValues.Text(json);
        if (word.Length == 0)
        {
            return Default;
        }

        return _values.TryGetValue(word, out var value) || _refusal is null
            ? value
            : throw Http.ApiException.BadRequest(_refusal(word));
    }
}

namespace SwarmOrleans.EngineApi.Json;

/// <summary>A JSON value has the wrong type; the message gives its path.</summary>
internal sealed class JsonMappingException : Exception
{
    private readonly string _rule;
    private readonly string _place;

    public JsonMappingException(string rule)
        : this("", rule)
    {
    }

    private JsonMappingException(string place, string rule)
        : base(place.Length == 0 ? rule : $"{place}: {rule}") => (_place, _rule) = (place, rule);

    /// <summary>The same fault, seen from the object around it.</summary>
    public JsonMappingException Inside(string name) =>
        new(_place.Length == 0 ? name : _place[0] == '[' ? name + _place : $"{name}.{_place}", _rule);
}

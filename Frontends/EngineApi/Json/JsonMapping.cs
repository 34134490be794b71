using System.Text.Json;
using SwarmOrleans.EngineApi.Http;

namespace SwarmOrleans.EngineApi.Json;

/// <summary>A two-way mapping between a protobuf message and Docker's JSON. Names are case-insensitive, <c>null</c> means unset, and unknown fields are ignored.</summary>
/// <typeparam name="T">The message.</typeparam>
internal sealed class JsonMapping<T>
    where T : class
{
    private const string NoText = "must be valid UTF-8";

    private readonly List<Member> _members = [];
    private readonly Dictionary<string, Member> _byName = new(StringComparer.OrdinalIgnoreCase);

    /// <summary>Writes one member, its name included; writes nothing when the member is left out.</summary>
    public delegate void MemberWriter(Utf8JsonWriter json, JsonEncodedText name, T value, ApiVersion version);

    /// <summary>Reads the value of one member into a message.</summary>
    public delegate void MemberReader(JsonElement json, T value, ApiVersion version);

    /// <summary>Adds a member.</summary>
    /// <param name="name">As the API spells it.</param>
    /// <param name="write">Null for a member that is only read.</param>
    /// <param name="read">Null for a member that only answers have.</param>
    public JsonMapping<T> Add(string name, MemberWriter? write, MemberReader? read)
    {
        var member = new Member(name, write, read);
        _members.Add(member);
        _byName.Add(name, member);
        return this;
    }

    /// <summary>The member added last is there from this version on: older clients neither send nor get it.</summary>
    public JsonMapping<T> Since(int minor)
    {
        _members[^1].Since = new ApiVersion(1, minor);
        return this;
    }

    public void Write(Utf8JsonWriter json, T value, ApiVersion version)
    {
        json.WriteStartObject();
        WriteFields(json, value, version);
        json.WriteEndObject();
    }

    /// <summary>Writes the members into an object that is open.</summary>
    public void WriteFields(Utf8JsonWriter json, T value, ApiVersion version)
    {
        foreach (var member in _members)
        {
            if (version >= member.Since)
            {
                member.Write?.Invoke(json, member.Encoded, value, version);
            }
        }
    }

    /// <summary>Reads an object into a message.</summary>
    /// <exception cref="JsonMappingException">A member has the wrong type; the message names it.</exception>
    public void Read(JsonElement json, T into, ApiVersion version)
    {
        if (json.ValueKind != JsonValueKind.Object)
        {
            throw new JsonMappingException("must be an object");
        }

        foreach (var property in json.EnumerateObject())
        {
            if (property.Value.ValueKind == JsonValueKind.Null
                || !_byName.TryGetValue(NameOf(property), out var member)
                || member.Read is null
                || version < member.Since)
            {
                continue;
            }

            try
            {
                member.Read(property.Value, into, version);
            }
            catch (JsonMappingException e)
            {
                throw e.Inside(member.Name);
            }
            catch (InvalidOperationException)
            {
                // The document is taken apart without a look at its texts.
                throw new JsonMappingException(NoText).Inside(member.Name);
            }
        }
    }

    private static string NameOf(JsonProperty property)
    {
        try
        {
            return property.Name;
        }
        catch (InvalidOperationException)
        {
            throw new JsonMappingException($"has a field whose name {NoText}");
        }
    }

    private sealed class Member(string name, MemberWriter? write, MemberReader? read)
    {
        public string Name => name;

        public JsonEncodedText Encoded { get; } = JsonEncodedText.Encode(name);

        public MemberWriter? Write => write;

        public MemberReader? Read => read;

        public ApiVersion Since { get; set; }
    }
}

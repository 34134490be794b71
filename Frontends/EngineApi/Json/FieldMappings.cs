using System.Text.Json;
using Google.Protobuf;
using Google.Protobuf.Collections;
using Google.Protobuf.WellKnownTypes;

namespace SwarmOrleans.EngineApi.Json;

/// <summary>The field types of a mapping. Zero values are omitted unless stated otherwise.</summary>
internal static class FieldMappings
{
    extension<T>(JsonMapping<T> mapping)
        where T : class
    {
        public JsonMapping<T> Text(string name, Func<T, string> get, Action<T, string>? set = null, bool always = false) => mapping.Add(
            name,
            (json, key, value, _) =>
            {
                var text = get(value);
                if (text.Length > 0 || always)
                {
                    json.WriteString(key, text);
                }
            },
            set is null ? null : (json, value, _) => set(value, JsonValues.Text(json)));

        public JsonMapping<T> Flag(string name, Func<T, bool> get, Action<T, bool>? set = null, bool always = false) => mapping.Add(
            name,
            (json, key, value, _) =>
            {
                if (get(value) is var flag && (flag || always))
                {
                    json.WriteBoolean(key, flag);
                }
            },
            set is null ? null : (json, value, _) => set(value, JsonValues.Flag(json)));

        /// <summary>A flag that may be missing, which is not the same as false.</summary>
        public JsonMapping<T> OptionalFlag(string name, Func<T, bool?> get, Action<T, bool> set) => mapping.Add(
            name,
            (json, key, value, _) =>
            {
                if (get(value) is { } flag)
                {
                    json.WriteBoolean(key, flag);
                }
            },
            (json, value, _) => set(value, JsonValues.Flag(json)));

        public JsonMapping<T> Number(string name, Func<T, long> get, Action<T, long>? set = null, bool always = false) => mapping.Add(
            name,
            (json, key, value, _) =>
            {
                if (get(value) is var number && (number != 0 || always))
                {
                    json.WriteNumber(key, number);
                }
            },
            set is null ? null : (json, value, _) => set(value, JsonValues.Number(json)));

        public JsonMapping<T> OptionalNumber(string name, Func<T, long?> get, Action<T, long> set) => mapping.Add(
            name,
            (json, key, value, _) =>
            {
                if (get(value) is { } number)
                {
                    json.WriteNumber(key, number);
                }
            },
            (json, value, _) => set(value, JsonValues.Number(json)));

        public JsonMapping<T> Unsigned(string name, Func<T, ulong> get, Action<T, ulong>? set = null, bool always = false) => mapping.Add(
            name,
            (json, key, value, _) =>
            {
                if (get(value) is var number && (number != 0 || always))
                {
                    json.WriteNumber(key, number);
                }
            },
            set is null ? null : (json, value, _) => set(value, JsonValues.Unsigned(json)));

        public JsonMapping<T> Bytes(string name, Func<T, ByteString> get, Action<T, ByteString>? set = null) => mapping.Add(
            name,
            (json, key, value, _) =>
            {
                if (get(value) is { Length: > 0 } bytes)
                {
                    json.WriteBase64String(key, bytes.Span);
                }
            },
            set is null ? null : (json, value, _) => set(value, UnsafeByteOperations.UnsafeWrap(JsonValues.Bytes(json))));

        /// <summary>A duration; one that is there is written even when it is zero if <paramref name="always"/> says so.</summary>
        public JsonMapping<T> Duration(string name, Func<T, Duration?> get, Action<T, Duration>? set = null, bool always = false) => mapping.Add(
            name,
            (json, key, value, _) =>
            {
                if (get(value) is { } duration && JsonValues.Nanoseconds(duration) is var nanoseconds && (nanoseconds != 0 || always))
                {
                    json.WriteNumber(key, nanoseconds);
                }
            },
            set is null ? null : (json, value, _) => set(value, JsonValues.Duration(json)));

        public JsonMapping<T> Time(string name, Func<T, Timestamp?> get, bool always = true) => mapping.Add(
            name,
            (json, key, value, _) =>
            {
                var time = get(value);
                if (time is not null || always)
                {
                    JsonValues.WriteTime(json, key, time);
                }
            },
            read: null);

        public JsonMapping<T> Word<TEnum>(string name, EnumNames<TEnum> words, Func<T, TEnum> get, Action<T, TEnum>? set = null)
            where TEnum : struct, System.Enum => mapping.Add(
            name,
            (json, key, value, _) => json.WriteString(key, words.Word(get(value))),
            set is null ? null : (json, value, _) => set(value, words.Read(json)));

        public JsonMapping<T> Texts(string name, Func<T, RepeatedField<string>?> list, Func<T, RepeatedField<string>>? create = null) => mapping.Add(
            name,
            (json, key, value, _) =>
            {
                if (list(value) is { Count: > 0 } texts)
                {
                    json.WriteStartArray(key);
                    foreach (var text in texts)
                    {
                        json.WriteStringValue(text);
                    }

                    json.WriteEndArray();
                }
            },
            (json, value, _) => (create ?? list!)(value)!.AddRange(JsonValues.Items(json, JsonValues.Text)));

        /// <summary>Names and texts, in the order of the names.</summary>
        public JsonMapping<T> Map(string name, Func<T, MapField<string, string>?> map, bool always = false, bool nullWhenEmpty = false) => mapping.Add(
            name,
            (json, key, value, _) =>
            {
                var entries = map(value);
                if (entries is not { Count: > 0 } && nullWhenEmpty)
                {
                    json.WriteNull(key);
                }
                else if (entries is { Count: > 0 } || always)
                {
                    json.WriteStartObject(key);
                    IEnumerable<KeyValuePair<string, string>> sorted = entries is { Count: > 1 } ? entries.OrderBy(e => e.Key, StringComparer.Ordinal) : entries ?? [];
                    foreach (var (entry, text) in sorted)
                    {
                        json.WriteString(entry, text);
                    }

                    json.WriteEndObject();
                }
            },
            (json, value, _) =>
            {
                if (json.ValueKind != JsonValueKind.Object)
                {
                    throw new JsonMappingException("must be an object");
                }

                foreach (var entry in json.EnumerateObject())
                {
                    map(value)![entry.Name] = entry.Value.ValueKind == JsonValueKind.Null ? "" : JsonValues.Text(entry.Value);
                }
            });

        /// <summary>A message inside the message; left out while it is missing.</summary>
        public JsonMapping<T> Object<TChild>(
            string name, JsonMapping<TChild> child, Func<T, TChild?> get, Action<T, TChild>? set = null, Func<TChild>? create = null, bool nullWhenMissing = false)
            where TChild : class, new() => mapping.Add(
            name,
            (json, key, value, version) =>
            {
                if (get(value) is { } inner)
                {
                    json.WritePropertyName(key);
                    child.Write(json, inner, version);
                }
                else if (nullWhenMissing)
                {
                    json.WriteNull(key);
                }
            },
            set is null ? null : (json, value, version) =>
            {
                var inner = create is null ? new TChild() : create();
                child.Read(json, inner, version);
                set(value, inner);
            });

        public JsonMapping<T> Objects<TChild>(string name, JsonMapping<TChild> child, Func<T, RepeatedField<TChild>?> list)
            where TChild : class, new() => mapping.Add(
            name,
            (json, key, value, version) =>
            {
                if (list(value) is { Count: > 0 } items)
                {
                    json.WriteStartArray(key);
                    foreach (var item in items)
                    {
                        child.Write(json, item, version);
                    }

                    json.WriteEndArray();
                }
            },
            (json, value, version) => list(value)!.AddRange(JsonValues.Items(json, element =>
            {
                var item = new TChild();
                child.Read(element, item, version);
                return item;
            })));

        /// <summary>An object in JSON whose members belong to the same message.</summary>
        /// <param name="name">Of the object.</param>
        /// <param name="group">Its members.</param>
        /// <param name="isPresent">Whether it is written.</param>
        /// <param name="begin">Called before its members are read.</param>
        public JsonMapping<T> Group(string name, JsonMapping<T> group, Func<T, bool>? isPresent = null, Action<T>? begin = null) => mapping.Add(
            name,
            (json, key, value, version) =>
            {
                if (isPresent?.Invoke(value) != false)
                {
                    json.WritePropertyName(key);
                    group.Write(json, value, version);
                }
            },
            (json, value, version) =>
            {
                begin?.Invoke(value);
                group.Read(json, value, version);
            });
    }
}

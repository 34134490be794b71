using System.Diagnostics.Metrics;
using System.Reflection;
using System.Runtime.CompilerServices;

namespace SwarmOrleans.Testing;

/// <summary>
/// Estimates the memory that some objects keep alive, by following their fields. Unlike the size of the heap, it does
/// not depend on other tests. It does not see what only static fields hold.
/// </summary>
public sealed class RetainedMemory
{
    private const int HeaderBytes = 16;
    private const BindingFlags OwnFields =
        BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    // These lead to what the whole process shares.
    private static readonly string[] SharedNamespaces =
    [
        "Xunit", "Microsoft.AspNetCore", "System.Net.Sockets", "System.Reflection", "System.Runtime.InteropServices",
    ];

    private readonly Dictionary<object, object?> _holders = new(ReferenceEqualityComparer.Instance);
    private readonly Dictionary<Type, long> _bytes = [];
    private readonly Queue<object> _pending = new();

    private RetainedMemory()
    {
    }

    public long Bytes => _bytes.Values.Sum();

    public static RetainedMemory Of(params object[] roots)
    {
        var memory = new RetainedMemory();
        memory.Reach(roots, null);
        while (memory._pending.TryDequeue(out var item))
        {
            memory._bytes[item.GetType()] =
                memory._bytes.GetValueOrDefault(item.GetType()) + HeaderBytes + memory.Follow(item, item);
        }

        return memory;
    }

    public IEnumerable<T> All<T>() => _holders.Keys.OfType<T>();

    /// <summary>The types by which a root holds the object.</summary>
    public string PathTo(object item) =>
        _holders[item] is { } holder ? $"{PathTo(holder)}\n{item.GetType()}" : "";

    /// <exception cref="InvalidOperationException">It has grown by more. The message names the types.</exception>
    public void MustNotExceed(RetainedMemory before, long slack)
    {
        if (Bytes - before.Bytes > slack)
        {
            var growth = _bytes
                .Select(type => (Bytes: type.Value - before._bytes.GetValueOrDefault(type.Key), type.Key));
            var largest = string.Join('\n', growth.OrderByDescending(type => type.Bytes).Take(8));
            throw new InvalidOperationException($"retained bytes grew from {before.Bytes} to {Bytes}:\n{largest}");
        }
    }

    private static bool IsShared(object item)
    {
        var name = item.GetType().Namespace ?? "";
        return item is Type or Thread or ExecutionContext or Meter or Instrument
            || item.GetType().Name == "TimerQueueTimer"
            || Array.Exists(SharedNamespaces, shared => name.StartsWith(shared, StringComparison.Ordinal));
    }

    private void Reach(object? item, object? holder)
    {
        if (item is null || item.GetType().IsPrimitive || IsShared(item))
        {
            return;
        }

        if (_holders.TryAdd(item, holder))
        {
            _pending.Enqueue(item);
        }
    }

    // Returns the size of the item's own fields or elements. The holder of a struct is the object that contains it.
    private long Follow(object item, object holder)
    {
        if (item is string text)
        {
            return (long)text.Length * sizeof(char);
        }

        var bytes = 0L;
        if (item is Array array)
        {
            var elementType = array.GetType().GetElementType()!;
            if (elementType.IsPrimitive)
            {
                return Buffer.ByteLength(array);
            }

            foreach (var element in array)
            {
                bytes += FollowSlot(elementType, element, holder);
            }
        }

        for (var type = item.GetType(); type is not null; type = type.BaseType)
        {
            foreach (var field in type.GetFields(OwnFields))
            {
                bytes += FollowSlot(field.FieldType, field.GetValue(item), holder);
            }
        }

        return bytes;
    }

    private int FollowSlot(Type type, object? value, object holder)
    {
        if (!type.IsValueType)
        {
            Reach(value, holder);
        }
        else if (value is not null && !value.GetType().IsPrimitive)
        {
            Follow(value, holder);
        }

        return RuntimeHelpers.SizeOf(type.TypeHandle);
    }
}

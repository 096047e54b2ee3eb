using System.Collections;
using System.Reflection;
using System.Runtime.CompilerServices;

namespace OrleansPim.Clustering.Storage.Moving;

/// <summary>Compares states by their values.</summary>
/// <remarks>
/// Comparing bytes is not enough. Orleans' serializer writes a shared object or string once, and JSON duplicates it. So an equal state can have
/// different bytes after a round trip through JSON.
/// </remarks>
internal static class StateValues
{
    private const BindingFlags Own = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    /// <summary>Whether all fields and elements are equal, recursively.</summary>
    public static bool AreEqual(object? one, object? other) => AreEqual(one, other, []);

    private static bool AreEqual(object? one, object? other, HashSet<Pair> seen)
    {
        RuntimeHelpers.EnsureSufficientExecutionStack();
        if (one is null || other is null || one.GetType() != other.GetType())
            return one is null && other is null;
        var type = one.GetType();
        var isFromSystem = type.Namespace?.StartsWith(nameof(System), StringComparison.Ordinal) == true;
        if (type.IsPrimitive || one is string)
            return one.Equals(other);

        // A pair that was seen before is not compared again, which ends cycles.
        if (!type.IsValueType && !seen.Add(new Pair(one, other)))
            return true;
        if (isFromSystem && one is IEnumerable elements)
            return AreEqual([.. elements.Cast<object?>()], [.. ((IEnumerable)other).Cast<object?>()], seen);
        if (isFromSystem && !type.IsValueType)
            return one.Equals(other);
        return FieldsOf(type).All(field => AreEqual(field.GetValue(one), field.GetValue(other), seen));
    }

    private static bool AreEqual(List<object?> some, List<object?> others, HashSet<Pair> seen) =>
        some.Count == others.Count && some.Zip(others).All(pair => AreEqual(pair.First, pair.Second, seen));

    private static IEnumerable<FieldInfo> FieldsOf(Type? type)
    {
        for (; type is not null; type = type.BaseType)
        {
            foreach (var field in type.GetFields(Own))
                yield return field;
        }
    }

    /// <summary>A pair of objects with reference equality.</summary>
    private readonly struct Pair(object one, object other) : IEquatable<Pair>
    {
        private readonly (object One, object Other) _both = (one, other);

        public bool Equals(Pair pair) => ReferenceEquals(_both.One, pair._both.One) && ReferenceEquals(_both.Other, pair._both.Other);

        public override bool Equals(object? other) => other is Pair pair && Equals(pair);

        public override int GetHashCode() => HashCode.Combine(RuntimeHelpers.GetHashCode(_both.One), RuntimeHelpers.GetHashCode(_both.Other));
    }
}

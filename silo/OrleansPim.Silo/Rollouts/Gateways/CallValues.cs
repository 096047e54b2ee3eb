using System.Collections;
using System.Globalization;
using System.Reflection;
using System.Security.Cryptography;
using System.Text;

namespace OrleansPim.Silo.Rollouts.Gateways;

/// <summary>Lists the values of a grain call by their paths, such as <c>ChangeAsync.0.Changes[2].Body</c>. Texts and bytes are hashed. Pure.</summary>
/// <remarks>Two versions must list the same call alike, so this format never changes. A member that a later version adds is only a further path.</remarks>
internal static class CallValues
{
    private const BindingFlags Declared = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    /// <summary>The member in which a request names the version of its sender.</summary>
    private const string Release = nameof(Contracts.Changes.ChangeRequest.Release);

    public static Dictionary<string, string> Of(string method, string grain, IReadOnlyList<object?> arguments)
    {
        var values = new Dictionary<string, string> { ["call"] = method, ["subscriber"] = Hash(grain) };
        foreach (var (index, argument) in arguments.Index().Where(one => one.Item is not CancellationToken))
            Add(values, $"{method}.{index}", argument);
        return values;
    }

    public static string Hash(string text) => Hash(Encoding.UTF8.GetBytes(text));

    public static string Hash(ReadOnlySpan<byte> bytes) => Convert.ToHexStringLower(SHA256.HashData(bytes).AsSpan(0, 16));

    private static void Add(Dictionary<string, string> values, string path, object? value)
    {
        switch (value)
        {
            case null:
                values[path] = "null";
                break;
            case string text:
                values[path] = Hash(text);
                break;
            case byte[] bytes:
                values[path] = Hash(bytes);
                break;
            case Enum member:
                values[path] = member.ToString("D");
                break;
            case DateTimeOffset or DateTime or DateOnly or TimeOnly:
                values[path] = ((IFormattable)value).ToString("O", CultureInfo.InvariantCulture);
                break;
            case IEnumerable elements when !IsMessage(value.GetType()):
                AddElements(values, path, [.. elements.Cast<object?>()]);
                break;
            case not null when IsMessage(value.GetType()):
                AddMembers(values, path, value);
                break;
            default:
                values[path] = Hash(Convert.ToString(value, CultureInfo.InvariantCulture) ?? string.Empty);
                break;
        }
    }

    private static bool IsMessage(Type type) => type.IsDefined(typeof(GenerateSerializerAttribute), inherit: false);

    private static void AddElements(Dictionary<string, string> values, string path, List<object?> elements)
    {
        values[path] = elements.Count.ToString(CultureInfo.InvariantCulture);
        foreach (var (index, element) in elements.Index())
        {
            // The entries of a dictionary have no order.
            if (element is KeyValuePair<string, string?> entry)
                Add(values, $"{path}[{Hash(entry.Key)}]", entry.Value);
            else
                Add(values, $"{path}[{index}]", element);
        }
    }

    private static void AddMembers(Dictionary<string, string> values, string path, object message)
    {
        values[path] = message.GetType().GetCustomAttribute<AliasAttribute>(inherit: false)?.Alias ?? message.GetType().Name;
        for (var type = message.GetType(); type is not null; type = type.BaseType)
        {
            foreach (var member in type.GetMembers(Declared).Where(member => member.IsDefined(typeof(IdAttribute)) && member.Name != Release))
                Add(values, $"{path}.{member.Name}", member is PropertyInfo property ? property.GetValue(message) : ((FieldInfo)member).GetValue(message));
        }
    }
}

using System.Collections;
using System.Globalization;
using System.Reflection;
using System.Security.Cryptography;
using System.Text;
using Google.Protobuf;
using OrleansPim.Contracts.Scheduling;
using OrleansPim.Contracts.Sharing;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Contracts.Sync;

namespace OrleansPim.Silo.Rollouts.Trials;

/// <summary>Lists the values of a grain call by their paths, such as <c>ChangeAsync.0.Changes[2].Body</c>. Texts and bytes are hashed. Pure.</summary>
/// <remarks>Two versions must list the same call alike, so this format never changes. A member that a later version adds is only a further path.</remarks>
internal static class CallValues
{
    private const BindingFlags Declared = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    /// <summary>The member in which a request names the version of its sender.</summary>
    private const string Release = nameof(Contracts.Changes.ChangeRequest.Release);

    private static readonly string[] ReadingVerbs = ["Authenticate", "Find", "Get", "List", "Preview", "Read", "Sync"];

    public static Dictionary<string, string> Of(string method, string grain, IReadOnlyList<object?> arguments)
    {
        var values = new Dictionary<string, string> { ["call"] = method, ["subscriber"] = Hash(grain) };
        foreach (var (index, argument) in arguments.Index().Where(one => one.Item is not CancellationToken))
            Add(values, $"{method}.{index}", argument);
        return values;
    }

    /// <summary>Whether a call waits for a change, which no trial makes.</summary>
    public static bool IsLongPoll(string method, IEnumerable<object?> arguments) =>
        method == nameof(ISubscriberGrain.WaitForChangeAsync)
        || arguments.Any(argument => argument is SyncRequest { Wait.Ticks: > 0 } or SharedRead { Sync.Wait.Ticks: > 0 });

    /// <summary>Whether a method only reads, by the verb that begins its name. So a new one counts as a change by default.</summary>
    public static bool IsRead(string method) => Array.Exists(ReadingVerbs, verb => method.StartsWith(verb, StringComparison.Ordinal));

    /// <summary>Returns a path without its indexes and hashed keys, for a report.</summary>
    public static string WithoutIndexes(string path) => string.Concat(path.Split('[', ']').Where((_, index) => index % 2 == 0));

    public static string Hash(string text) => Hash(Encoding.UTF8.GetBytes(text));

    public static string Hash(ReadOnlySpan<byte> bytes) => Convert.ToHexStringLower(SHA256.HashData(bytes).AsSpan(0, 16));

    /// <summary>Adds a value, and all values inside it.</summary>
    public static void Add(Dictionary<string, string> values, string path, object? value)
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
            case ByteString bytes:
                values[path] = Hash(bytes.Span);
                break;
            case IMessage stored:
                AddFields(values, path, stored);
                break;
            case InvitationMail or NoticeMail:
                AddMail(values, path, value);
                break;
            case IDictionary map:
                AddEntries(values, path, map);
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

    private static void AddEntries(Dictionary<string, string> values, string path, IDictionary map)
    {
        values[path] = map.Count.ToString(CultureInfo.InvariantCulture);
        foreach (DictionaryEntry entry in map)
            Add(values, $"{path}[{Hash(Convert.ToString(entry.Key, CultureInfo.InvariantCulture) ?? string.Empty)}]", entry.Value);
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

    // The body is listed by its lines, so that a random one hides no other, and a new one is an addition.
    private static void AddMail(Dictionary<string, string> values, string path, object mail)
    {
        foreach (var property in mail.GetType().GetProperties(BindingFlags.Instance | BindingFlags.Public))
        {
            var value = property.GetValue(mail);
            if (value is not byte[] body)
            {
                Add(values, $"{path}.{property.Name}", value);
                continue;
            }

            var unfolded = Encoding.UTF8.GetString(body).Replace("\r\n ", string.Empty, StringComparison.Ordinal);
            foreach (var line in unfolded.Split("\r\n"))
                values[$"{path}.{property.Name}[{Hash(line)}]"] = "line";
        }
    }

    private static void AddFields(Dictionary<string, string> values, string path, IMessage stored)
    {
        values[path] = "record";
        foreach (var field in stored.Descriptor.Fields.InFieldNumberOrder())
        {
            // Most fields of a mutation are the cases that it is not. A case that the old version has chosen still gets its path.
            var isOtherCase = field.RealContainingOneof is not null && !field.Accessor.HasValue(stored);
            if (!isOtherCase)
                Add(values, $"{path}.{field.Name}", field.Accessor.GetValue(stored));
        }
    }
}

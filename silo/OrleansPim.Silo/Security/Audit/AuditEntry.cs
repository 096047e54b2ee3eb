using System.Security.Cryptography;
using System.Text;
using System.Text.Json;

namespace OrleansPim.Silo.Security.Audit;

/// <summary>One entry of the hash-chained audit log.</summary>
/// <param name="Number">Counts from 1, without gaps.</param>
/// <param name="Text">The action's original JSON. It is never reserialized, because a later version with more fields must compute the same hash.</param>
/// <param name="Hash">The hexadecimal SHA-256 of the previous hash, the number and the text.</param>
internal sealed record AuditEntry(long Number, string Text, string Hash)
{
    private static readonly JsonSerializerOptions Json = new(JsonSerializerDefaults.Web);

    /// <summary>Creates the entry for an action, chained to the previous hash.</summary>
    public static AuditEntry After(string before, long number, AuditRecord order)
    {
        var text = JsonSerializer.Serialize(order, Json);
        return new AuditEntry(number, text, HashOf(before, number, text));
    }

    /// <summary>The same action at another place in the log.</summary>
    public AuditEntry MoveAfter(string before, long number) => new(number, Text, HashOf(before, number, Text));

    /// <summary>Whether the entry's hash matches its content and the given previous hash.</summary>
    public bool Follows(string before) => Hash == HashOf(before, Number, Text);

    /// <summary>Parses the action; <see langword="null"/> if the JSON is invalid.</summary>
    public AuditRecord? Read()
    {
        try
        {
            return JsonSerializer.Deserialize<AuditRecord>(Text, Json);
        }
        catch (JsonException)
        {
            return null;
        }
    }

    private static string HashOf(string before, long number, string text) =>
        Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes($"{before}\n{number}\n{text}")));
}

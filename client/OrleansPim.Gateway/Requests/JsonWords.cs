using System.Text.Json;

namespace OrleansPim.Gateway.Requests;

/// <summary>The words for the values of an enum. Requests, responses and the OpenAPI document all take them from here.</summary>
internal static class JsonWords
{
    public static string Of<T>(T value)
        where T : struct, Enum => (value is ShareAccess ? JsonNamingPolicy.KebabCaseLower : JsonNamingPolicy.CamelCase).ConvertName(value.ToString());

    public static IEnumerable<string> All<T>()
        where T : struct, Enum => Enum.GetValues<T>().Select(Of);

    /// <param name="word">The text of a member or a parameter.</param>
    /// <param name="name">Its name, for the error message.</param>
    /// <exception cref="HttpRefusal">400: no value has this word.</exception>
    public static T Read<T>(string? word, string name)
        where T : struct, Enum => Table<T>.Values.TryGetValue(word ?? string.Empty, out var value)
            ? value
            : throw HttpRefusal.BadRequest($"The {name} must be one of {string.Join(", ", All<T>())}.");

    private static class Table<T>
        where T : struct, Enum
    {
        public static readonly Dictionary<string, T> Values = Enum.GetValues<T>().ToDictionary(Of, StringComparer.Ordinal);
    }
}

/// <summary>Marks a text member of a model as one of a fixed set of words.</summary>
[AttributeUsage(AttributeTargets.Property)]
internal abstract class WordsAttribute : Attribute
{
    public abstract IEnumerable<string> Words { get; }
}

/// <summary>Marks a text member of a model as the <see cref="JsonWords"/> of an enum.</summary>
internal sealed class OneOfAttribute<T> : WordsAttribute
    where T : struct, Enum
{
    public override IEnumerable<string> Words => JsonWords.All<T>();
}

using OrleansPim.Formats.Charsets;
using OrleansPim.Gateway.ImportExport;
using OrleansPim.Gateway.Requests;
using OrleansPim.Portal.Frame;
using OrleansPim.Portal.Items;

namespace OrleansPim.Portal.Import;

/// <summary>The subscriber's choices for an import, as they pass through forms and URLs.</summary>
/// <param name="Fields">Those that are not empty, by name.</param>
internal sealed record ImportForm(Dictionary<string, string> Fields)
{
    /// <summary>The preview's field that lists its products, and the start of the name of each one's checkbox.</summary>
    public const string Listed = "products", With = "with-";

    /// <summary>The same for the preview's differences.</summary>
    public const string Differing = "differing", Taking = "take-";

    private const string Without = "without", Take = "take";

    private static readonly string[] Names = ["book", "calendar", "charset", "nameCharset", "apart", "deleted", Without, Take];

    public static ImportForm Read(Func<string, string> field)
    {
        return new(Names.Where(name => ValueOf(name).Length > 0).ToDictionary(name => name, ValueOf));

        // A browser sends only the boxes that are checked.
        string ValueOf(string name) => name switch
        {
            Without when field(Listed) is { Length: > 0 } listed => string.Join(',', listed.Split(',').Where(product => field(With + product).Length == 0)),
            Take when field(Differing) is { Length: > 0 } listed => string.Join(',', listed.Split(',').Where(id => field(Taking + id).Length > 0)),
            _ => field(name),
        };
    }

    public QueryString ToQuery() => QueryString.Create(Fields.Select(field => KeyValuePair.Create(field.Key, (string?)field.Value)));

    /// <exception cref="HttpRefusal">The address book or calendar is gone.</exception>
    public ImportChoices ChoicesFor(Visit visit)
    {
        var names = StrictText.Find(Fields.GetValueOrDefault("nameCharset"));
        return new(Replaces: false, IsPreview: false, StrictText.Find(Fields.GetValueOrDefault("charset")))
        {
            NameCharset = names is null || StrictText.IsWide(names) ? null : names,
            Book = Find(CollectionKind.AddressBook, "book") ?? CollectionId.Contacts,
            Calendar = Find(CollectionKind.Calendar, "calendar"),
            Zone = visit.Words.Zone,
            Merges = !Fields.ContainsKey("apart"),
            Without = ImportProducts.Parse(Fields.GetValueOrDefault(Without)),
            RestoresDeleted = Fields.ContainsKey("deleted"),
            Takes = ImportDifferences.ParseChoice(Fields.GetValueOrDefault(Take)),
            DefaultNameOf = collection => visit.NameOf(collection, properties: null),
        };

        CollectionId? Find(CollectionKind kind, string field) => !Fields.TryGetValue(field, out var name) ? null
            : visit.Collections(kind).Find(collection => collection.Id.Name == name)?.Id ?? throw HttpRefusal.NotFound();
    }
}

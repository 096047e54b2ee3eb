using OrleansPim.Formats.ForeignFiles;
using OrleansPim.Gateway.ImportExport;
using OrleansPim.Gateway.Requests;
using OrleansPim.Portal.Frame;
using OrleansPim.Portal.Items;

namespace OrleansPim.Portal.Import;

/// <summary>The subscriber's choices for an import, as they pass through forms and URLs.</summary>
/// <param name="Fields">Those that are not empty, by name.</param>
internal sealed record ImportForm(Dictionary<string, string> Fields)
{
    private static readonly string[] Names = ["book", "calendar", "charset", "apart"];

    public static ImportForm Read(Func<string, string> field) => new(Names.Where(name => field(name).Length > 0).ToDictionary(name => name, field));

    public QueryString ToQuery() => QueryString.Create(Fields.Select(field => KeyValuePair.Create(field.Key, (string?)field.Value)));

    /// <exception cref="HttpRefusal">The address book or calendar is gone.</exception>
    public ImportChoices ChoicesFor(Visit visit)
    {
        return new(Replaces: false, IsPreview: false, Fields.TryGetValue("charset", out var charset) ? CodePages.Find(charset) : null)
        {
            Book = Find(CollectionKind.AddressBook, "book") ?? CollectionId.Contacts,
            Calendar = Find(CollectionKind.Calendar, "calendar"),
            Zone = visit.Words.Zone,
            Merges = !Fields.ContainsKey("apart"),
            DefaultNameOf = collection => visit.NameOf(collection, properties: null),
        };

        CollectionId? Find(CollectionKind kind, string field) => !Fields.TryGetValue(field, out var name) ? null
            : visit.Collections(kind).Find(collection => collection.Id.Name == name)?.Id ?? throw HttpRefusal.NotFound();
    }
}

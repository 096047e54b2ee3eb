using OrleansPim.Gateway.ImportExport;
using OrleansPim.Portal.Frame;
using OrleansPim.Portal.Items;

namespace OrleansPim.Portal.Contacts;

/// <summary>Changes any number of contacts of one ledger for one form, in as few commits as fit. It stops at the first conflict.</summary>
/// <remarks>For one request; not thread-safe.</remarks>
internal sealed class ContactBatch(Visit visit, ItemWriter writer)
{
    private readonly OrderedDictionary<(CollectionId Book, ItemName Name), Func<byte[], byte[]>> _edits = [];
    private readonly List<Change> _waiting = [];
    private readonly List<(long First, long Last)> _entries = [];

    /// <summary>The ledger entries that were committed.</summary>
    public IReadOnlyList<(long First, long Last)> Entries => _entries;

    /// <summary>How many contacts the committed entries deleted.</summary>
    public int Deleted { get; private set; }

    /// <summary>Whether a contact changed between reading and writing it. That commit and all later ones were dropped.</summary>
    public bool IsStopped { get; private set; }

    /// <summary>Plans an edit for <see cref="CommitAsync"/>. Several edits of one contact become one change.</summary>
    public void Edit(ContactDigest contact, Func<byte[], byte[]> edit)
    {
        var key = (contact.Collection, contact.Name);
        _edits[key] = _edits.TryGetValue(key, out var earlier) ? body => edit(earlier(body)) : edit;
    }

    /// <summary>Reads a contact, including this batch's changes of it.</summary>
    /// <returns><see langword="null"/> if it is gone, or the batch has stopped.</returns>
    public async Task<WholeItem?> ReadAsync(CollectionId book, ItemName name)
    {
        if (_waiting.Exists(change => change is PutItem put && put.Collection == book && put.Name == name))
            await FlushAsync();
        return IsStopped ? null : await WholeItem.FindAsync(visit, book, name);
    }

    /// <summary>The change that replaces exactly this version of a contact. With the same body, it only checks that the version is still there.</summary>
    public async Task<PutItem> NewPutAsync(WholeItem item, byte[] body)
    {
        var put = body.AsSpan().SequenceEqual(item.Body) ? ItemWriter.PutOf(item) : await writer.NewPutAsync(visit, item.Info.Collection, item.Info.Name, body);
        return put with { IfMatch = item.Info.ETag };
    }

    /// <summary>Adds changes that must be committed together. They must fit into one request.</summary>
    public async Task AddAsync(params IReadOnlyList<Change> together)
    {
        List<Change> all = [.. _waiting, .. together];
        if (all.Count > ChangeRequest.MaximumChanges || all.OfType<PutItem>().Sum(put => put.Body?.Length ?? 0) > ChangeRequest.InlineBytesFor(all))
            await FlushAsync();
        _waiting.AddRange(together);
    }

    /// <summary>Applies the planned edits to the current bodies, and commits all that waits.</summary>
    public async Task CommitAsync()
    {
        foreach (var ((book, name), edit) in _edits)
        {
            if (await ReadAsync(book, name) is { } item && edit(item.Body) is var body && !body.SequenceEqual(item.Body))
                await AddAsync(await NewPutAsync(item, body));
        }

        _edits.Clear();
        await FlushAsync();
    }

    /// <summary>The answer to the form, with one Undo for all commits.</summary>
    public IResult Answer(string address, string title, string? text = null) => Answer(address, title, text, _entries);

    /// <summary>The answer to a form that has also committed ledger entries outside this batch. Undo covers the given entries.</summary>
    public IResult Answer(string address, string title, string? text, IEnumerable<(long First, long Last)> entries)
    {
        var (words, undo) = (visit.Words, Undo.Of(visit.Author, entries));
        if (IsStopped)
        {
            var notice = new Notice(words["contact.stopped"], words["contact.stopped.text"], undo);
            return visit.Tell(address, notice with { Kind = "wrong" });
        }

        return _entries.Count == 0
            ? visit.Done(address, words["contact.nothing-left"], null, words["contact.nothing-left.text"])
            : visit.Done(address, title, undo, text);
    }

    private async Task FlushAsync()
    {
        Change[] changes = IsStopped ? [] : [.. _waiting];
        _waiting.Clear();
        if (changes.Length == 0)
            return;

        // A second click that plans the same commit gets the same id, and the first one's result.
        var result = await writer.CommitAsync(visit, ItemWriter.RequestIdOf(visit, string.Join('\0', changes.Select(TextOf))), changes);
        IsStopped = !result.IsCommitted;
        if (IsStopped)
            return;
        _entries.Add((result.Sequence, result.Sequence));
        Deleted += changes.Count(change => change is DeleteItem);
    }

    private static string TextOf(Change change) => change is PutItem put
        ? $"{put.Collection}/{put.Name} {put.IfMatch} {ItemImport.TagOf(put)}"
        : $"{change.Collection}/{((DeleteItem)change).Name} {((DeleteItem)change).IfMatch}";
}

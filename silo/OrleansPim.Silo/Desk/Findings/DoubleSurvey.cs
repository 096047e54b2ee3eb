using OrleansPim.Client;
using OrleansPim.Contracts.History;
using OrleansPim.Contracts.Identity;
using OrleansPim.Formats.Fields;
using OrleansPim.Pages;
using OrleansPim.Silo.Desk.Frame;

namespace OrleansPim.Silo.Desk.Findings;

/// <summary>Counts the contacts that are there twice, and finds the changes that brought them.</summary>
internal static class DoubleSurvey
{
    /// <summary>How many of these changes are shown.</summary>
    public const int MaximumSources = 5;

    public static async Task<PageResult> ShowAsync(DeskVisit visit)
    {
        var customer = await visit.ReadCustomerAsync();
        var round = new ItemRound(visit, customer);
        var read = await round.ReadAsync(
            CollectionKind.AddressBook, "VCARD", (item, body) => ContactKey.Of(ContactFields.Read(body), DifferentPeople.Of(item)));

        // Of two, the one that came later is the double.
        var contacts = read.OrderBy(one => one.Item.CreatedAt).ThenBy(one => one.Item.Sequence).ToList();
        var pairs = Duplicates.FindSimilar([.. contacts.Select(one => one.Value)]).DistinctBy(pair => pair.Second)
            .Select(pair => (Original: contacts[pair.First].Item, Copy: contacts[pair.Second].Item)).ToList();

        // Undoing the last change of one that was edited since would not remove it.
        var untouched = pairs.Select(pair => pair.Copy).Where(copy => copy.ModifiedAt == copy.CreatedAt).ToList();
        var sources = untouched.Select(await round.FindWritersAsync(untouched)).OfType<HistoryEvent>().CountBy(change => change)
            .OrderByDescending(source => source.Value).Take(MaximumSources).Select(source => (source.Key, source.Value));
        var apart = pairs.Count(pair => pair.Original.Collection != pair.Copy.Collection);
        return visit.Show<DoublesPage>(customer, new Doubles(contacts.Count, pairs.Count, apart, round.Unread, [.. sources]));
    }
}

/// <summary>The doubles of one account.</summary>
/// <param name="Contacts">How many contacts were compared.</param>
/// <param name="Count">How many of them repeat an earlier one.</param>
/// <param name="Apart">How many of these lie in another address book than the earlier one.</param>
/// <param name="Unread">How many were not compared.</param>
/// <param name="Sources">The changes that brought the most of them, and how many each.</param>
internal sealed record Doubles(int Contacts, int Count, int Apart, int Unread, IReadOnlyList<(HistoryEvent Change, int Count)> Sources);

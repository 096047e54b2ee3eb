using System.Text;
using OrleansPim.Pages;
using OrleansPim.Portal.Devices;
using OrleansPim.Portal.Frame;

namespace OrleansPim.Portal.Messages;

/// <summary>The message about a mass deletion. Only the mail names the collections. Pure.</summary>
/// <param name="words">The person's.</param>
/// <param name="info">What the subscriber has now.</param>
/// <param name="deletions">Of one device, oldest first.</param>
/// <param name="pages">The gateway's URL, if it is known.</param>
internal sealed class DeletionMessage(Words words, SubscriberInfo info, IReadOnlyList<MassDeletion> deletions, Uri? pages) : OwnerMessage(words)
{
    private const int MaximumLines = 5, MaximumNameLength = 80;

    public override string Subject => deletions.DistinctBy(deletion => deletion.Collection.Kind).Count() == 1
        ? Words[$"message.subject.{deletions[0].Collection.Kind}", Device, deletions.Sum(deletion => deletion.Items)]
        : Words["message.subject", Device, deletions.Sum(deletion => deletion.Items)];

    public override string Text =>
        TextOf(deletions.Take(MaximumLines).Select(deletion => Words["message.line", MomentOf(deletion.At), deletion.Items, NameOf(deletion.Collection)]));

    protected override string EntryText => TextOf([$"{MomentOf(deletions[0].At)}."]);

    protected override string Uid => FormattableString.Invariant($"deleted-{info.Epoch:N}-{deletions[0].Before}");

    private string Device => info.Devices.FirstOrDefault(device => device.Id == deletions[0].Device)?.NameIn(Words)
        ?? deletions[0].Device.Person() ?? deletions[0].Device.Value;

    protected override bool MayBeWiped(CollectionId collection) => info.MassDeletions.Any(deletion => !deletion.IsSettled && deletion.Collection == collection);

    private string TextOf(IEnumerable<string> lines) => string.Join(
        '\n',
        [
            .. lines.Select(Words.Capital),
            string.Empty,
            pages is null ? Words["message.mistake"] : Words["message.mistake.at", pages.AbsoluteUri],
            Words["message.purpose"],
        ]);

    private string NameOf(CollectionId id) => string.Concat(
        Visit.NameOf(id, info.Collections.FirstOrDefault(collection => collection.Id == id)?.Properties, Words)
            .EnumerateRunes().Where(letter => !Rune.IsControl(letter)).Take(MaximumNameLength));
}

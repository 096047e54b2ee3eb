using System.Collections.Concurrent;
using System.Collections.ObjectModel;
using OrleansPim.Formats.Rfc5545ICalendar;

namespace OrleansPim.Client.Sharing;

/// <summary>Applies a <see cref="RecipientView"/> to the items of a shared calendar, for reads, writes and the history.</summary>
/// <remarks>It remembers its result for each long item by ETag, so a listing does not fetch them again. Thread-safe; one for a process.</remarks>
internal sealed class ReaderFilter
{
    /// <summary>The most cached results, about 8 MB. A full cache is cleared.</summary>
    private const int MaximumRemembered = 16_384;

    private readonly ConcurrentDictionary<Key, View?> _views = new();

    /// <summary>The share pass, which authorizes calls to the owner's grain. It declares that the caller filters private items.</summary>
    public static SharePass PassOf(ShareLink link, SubscriberId holder) => link.PassOf(holder) with { ProtectsPrivateItems = true };

    /// <summary>Whether a body is neither private nor confidential.</summary>
    public static bool IsPublic(byte[] body) => ReferenceEquals(ReadersView.Of(body, withReminders: true), body);

    /// <summary>Returns how much of a stored item a recipient with write access sees.</summary>
    public async Task<ItemVisibility> ClassifyAsync(SubscriberClient owner, Item item, CancellationToken cancellationToken) =>
        await ApplyAsync(owner, item, RecipientView.OfPublic, withBody: false, cancellationToken).ConfigureAwait(false) is not { } seen ? ItemVisibility.Hidden
        : seen.Info.ETag == item.Info.ETag ? ItemVisibility.Whole
        : ItemVisibility.Busy;

    /// <summary>The item as the reader sees it. A long body that the filter leaves unchanged is returned as a content reference.</summary>
    /// <param name="owner">The client of the item's owner.</param>
    /// <param name="item">The stored item, with its body if that is inline.</param>
    /// <param name="view">The rules for what the reader sees.</param>
    /// <param name="withBody">Whether the caller needs the body.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    /// <returns><see langword="null"/> if the reader may not see it.</returns>
    public async Task<Item?> ApplyAsync(SubscriberClient owner, Item item, RecipientView view, bool withBody, CancellationToken cancellationToken)
    {
        var (alarms, isLong) = (view.AlarmsOf(item.Info), item.Body is null);
        var properties = view.HidesPrivate ? ReadOnlyDictionary<string, string>.Empty : PersonalReminders.Without(item.Info.Properties);
        if (view is { HidesPrivate: false, ShowsOwners: true } && alarms.Packed is null)
            return item with { Body = withBody ? item.Body : null, Info = item.Info with { Properties = properties } };
        var key = new Key(owner.Id, RecipientView.VersionOf(item.Info.ETag, alarms), view, alarms.Listed);
        byte[]? body = null;
        if (!isLong || !_views.TryGetValue(key, out var seen) || (withBody && seen is not null && seen.Tag != item.Info.ETag))
        {
            byte[] stored;
            try
            {
                stored = await owner.ReadBodyAsync(item.Body, item.Info.Content, cancellationToken).ConfigureAwait(false);
            }
            catch (CorruptException) when (!view.HidesPrivate)
            {
                // As for the owner, a damaged item stays listed, and only reading it fails.
                return new Item { Info = item.Info with { Properties = properties, Content = null } };
            }

            (body, var isWhole) = view.Show(stored, alarms);
            seen = body is null ? null : new View(ReferenceEquals(body, stored) ? item.Info.ETag : RecipientView.TagOf(body), body.Length, isWhole);
            if (isLong && _views.Count >= MaximumRemembered)
                _views.Clear();
            if (isLong)
                _views[key] = seen;
        }

        if (seen is null)
            return null;
        var content = isLong && seen.Tag == item.Info.ETag ? item.Info.Content : null;
        return new Item
        {
            Body = withBody && content is null ? body : null,
            Info = item.Info with
            {
                ETag = seen.Tag,
                Length = seen.Length,
                Content = content,
                Properties = properties,

                // The tag is a hash of the whole body, so it would reveal changes of the hidden parts.
                ScheduleTag = seen.IsWhole && item.Info.ScheduleTag is { } tag ? RecipientView.VersionOf(tag, alarms) : null,
            },
        };
    }

    private readonly record struct Key(SubscriberId Owner, ETag Version, RecipientView Reader, string? Listed);

    private sealed record View(ETag Tag, int Length, bool IsWhole);
}

/// <summary>How much of an item a recipient sees.</summary>
internal enum ItemVisibility
{
    Whole,
    Busy,
    Hidden,
}

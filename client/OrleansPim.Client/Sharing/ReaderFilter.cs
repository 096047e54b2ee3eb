using System.Collections.Concurrent;
using System.Collections.ObjectModel;
using System.Security.Cryptography;
using OrleansPim.Formats.Rfc5545ICalendar;

namespace OrleansPim.Client.Sharing;

/// <summary>Applies <see cref="ReadersView"/> to a calendar that is shared without its private events, for reads, writes and the history.</summary>
/// <remarks>It remembers its result for each long item by ETag, so a listing does not fetch them again. Thread-safe; one for a process.</remarks>
internal sealed class ReaderFilter
{
    /// <summary>About 5 MB; beyond it all are forgotten.</summary>
    private const int MaximumRemembered = 16_384;

    private readonly ConcurrentDictionary<(SubscriberId Owner, ETag Tag, bool WithReminders), View?> _views = new();

    /// <summary>The pass for calls whose items go through this filter.</summary>
    public static SharePass PassOf(ShareLink link, SubscriberId holder) => link.PassOf(holder) with { ProtectsPrivateItems = true };

    /// <summary>Whether a body is neither private nor confidential.</summary>
    public static bool IsPublic(byte[] body) => ReferenceEquals(ReadersView.Of(body, withReminders: true), body);

    /// <summary>Returns how much of a stored item a recipient with write access sees.</summary>
    public async Task<ItemVisibility> ClassifyAsync(SubscriberClient owner, Item item, CancellationToken cancellationToken) =>
        await ApplyAsync(owner, item, withReminders: true, withBody: false, cancellationToken).ConfigureAwait(false) is not { } seen ? ItemVisibility.Hidden
        : seen.Info.ETag == item.Info.ETag ? ItemVisibility.Whole
        : ItemVisibility.Busy;

    /// <summary>The item as the reader sees it. A long one from which nothing is removed stays content, which the caller fetches if it needs it.</summary>
    /// <param name="owner">Whose item it is.</param>
    /// <param name="item">As it is stored, with its body if that is short.</param>
    /// <param name="withReminders">Whether the reader wants the owner's reminders.</param>
    /// <param name="withBody">Whether the caller needs the body.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    /// <returns><see langword="null"/> if the reader may not see it.</returns>
    public async Task<Item?> ApplyAsync(SubscriberClient owner, Item item, bool withReminders, bool withBody, CancellationToken cancellationToken)
    {
        var (key, isLong) = ((owner.Id, item.Info.ETag, withReminders), item.Body is null);
        byte[]? body = null;
        if (!isLong || !_views.TryGetValue(key, out var view) || (withBody && view is not null && view.Tag != item.Info.ETag))
        {
            var stored = await owner.ReadBodyAsync(item.Body, item.Info.Content, cancellationToken).ConfigureAwait(false);
            body = ReadersView.Of(stored, withReminders);
            view = body is null ? null : new View(ReferenceEquals(body, stored) ? item.Info.ETag : TagOf(body), body.Length);
            if (isLong && _views.Count >= MaximumRemembered)
                _views.Clear();
            if (isLong)
                _views[key] = view;
        }

        if (view is null)
            return null;
        var content = isLong && view.Tag == item.Info.ETag ? item.Info.Content : null;
        return new Item
        {
            Body = withBody && content is null ? body : null,
            Info = item.Info with
            {
                ETag = view.Tag,
                Length = view.Length,
                Content = content,
                Properties = ReadOnlyDictionary<string, string>.Empty,

                // The tag is a hash of the whole body, so it would reveal changes of the hidden parts.
                ScheduleTag = view.Tag == item.Info.ETag ? item.Info.ScheduleTag : null,
            },
        };
    }

    private static ETag TagOf(byte[] body) => new(Convert.ToHexStringLower(SHA256.HashData(body))[..ETag.Length]);

    private sealed record View(ETag Tag, int Length);
}

/// <summary>How much of an item a recipient sees.</summary>
internal enum ItemVisibility
{
    Whole,
    Busy,
    Hidden,
}

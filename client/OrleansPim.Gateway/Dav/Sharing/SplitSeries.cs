using System.Collections.Concurrent;
using OrleansPim.Formats.Editing;
using OrleansPim.Gateway.Dav.Dispatch;

namespace OrleansPim.Gateway.Dav.Sharing;

/// <summary>When an app splits a series in a shared calendar, copies the other users' reminders to the new series. The app cannot see them.</summary>
/// <remarks>
/// An app ends one series and creates another, in either order, and nothing links the two. So the gateway remembers each device's last series for a
/// minute, and reads nothing for a single upload. Thread-safe.
/// </remarks>
internal sealed partial class SplitSeries(TimeProvider time, ILogger<SplitSeries> logger)
{
    /// <summary>The most remembered uploads. At this count the table is cleared.</summary>
    private const int MaximumRemembered = 16_384;

    private static readonly TimeSpan Window = TimeSpan.FromMinutes(1);

    private readonly ConcurrentDictionary<(SubscriberId, DeviceId, CollectionId, bool IsNew), (ItemName Name, long At)> _last = new();

    /// <summary>Notes a committed PUT of a series. If that completes a split, it passes the reminders on.</summary>
    public async Task NoteAsync(DavCall call, bool isNew)
    {
        var (id, calendar, name) = (call.Subscriber.Id, call.Path.Collection, call.Path.Item);
        if (_last.Count >= MaximumRemembered)
            _last.Clear();
        _last[(id, call.Device, calendar, isNew)] = (name, time.GetTimestamp());
        if (!_last.TryGetValue((id, call.Device, calendar, !isNew), out var other) || other.Name == name || time.GetElapsedTime(other.At) > Window)
            return;
        try
        {
            if (await TryPassOnAsync(call, isNew ? other.Name : name, isNew ? name : other.Name))
                _last.TryRemove((id, call.Device, calendar, true), out _);
        }
        catch (PimException exception)
        {
            // The failure is only logged: the PUT is committed, and a retry by the client would only get a conflict.
            LogNotPassedOn(logger, exception.Message);
        }
    }

    /// <returns>Whether the two are the parts of one shared series, and the second has the reminders now.</returns>
    private async Task<bool> TryPassOnAsync(DavCall call, ItemName earlierName, ItemName laterName)
    {
        // The observer is detached, so that the PUT's response check does not mistake this separate change for the upload.
        var (own, calendar, stop) = (call.Subscriber.Own.ObservedBy(null), call.Path.Collection, call.Cancellation);
        var (info, isMount) = (await own.GetInfoAsync(ReadConsistency.Bounded, stop), call.Subscriber.Source is not null);
        if (!isMount && info.Shares?.Grants.Any(grant => grant.Collection == calendar) != true)
            return false;
        var client = isMount ? own.With(info, own.Shares.Open(info, calendar)) : own;
        if (await client.GetItemAsync(calendar, earlierName, stop) is not { } earlier || await client.GetItemAsync(calendar, laterName, stop) is not { } later)
            return false;
        var others = PersonalReminders.In(earlier.Info.Properties).Where(one => !later.Info.Properties.ContainsKey(one.Key)).ToDictionary();
        if (!isMount && others.Count == 0)
            return false;
        var body = await client.ReadBodyAsync(later.Body, later.Info.Content, stop);
        if (!EventLikeness.Continues(await client.ReadBodyAsync(earlier.Body, earlier.Info.Content, stop), body))
            return false;
        Change change = isMount
            ? NewPut(later.Info, body, earlierName)
            : new PutItemProperties { Collection = calendar, Name = laterName, Properties = others };
        return (await client.ChangeAsync(call.Device, [change], stop)).IsCommitted;
    }

    private PutItem NewPut(ItemInfo later, byte[] body, ItemName earlier) => new()
    {
        Collection = later.Collection,
        Name = later.Name,
        Body = later.ScheduleTag is null ? body : Revision.Touch(body, time.GetUtcNow().UtcDateTime),
        ContentType = later.ContentType,
        Uid = later.Uid,
        Component = later.Component,
        IfMatch = later.ScheduleTag is null ? later.ETag : null,
        Scheduling = later.ScheduleTag is null ? null : new SchedulingIntent { IfScheduleTagMatch = later.ScheduleTag },
        Continues = earlier,
    };

    [LoggerMessage(11101, LogLevel.Warning, "The second part of a split series did not get the reminders of those who share its calendar: {Reason}")]
    private static partial void LogNotPassedOn(ILogger logger, string reason);
}

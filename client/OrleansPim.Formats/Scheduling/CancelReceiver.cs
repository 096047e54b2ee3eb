using System.Globalization;
using OrleansPim.Formats.Editing;

namespace OrleansPim.Formats.Scheduling;

/// <summary>Applies an authorized <c>CANCEL</c> to a guest's copy (RFC 5546 section 3.2.5). What it names stays visible, marked as cancelled.</summary>
internal static class CancelReceiver
{
    /// <returns>The copy itself if the message changes nothing.</returns>
    public static ScheduledEvent Apply(ScheduledEvent stored, ScheduledEvent message)
    {
        if (message.Master is { } whole)
        {
            var version = ReceivedVersion.OfMessage(whole);
            return version.IsOlderThan(stored.Master ?? stored.Parts[0]) ? stored : stored.Edit(edit =>
            {
                foreach (var part in stored.Parts)
                    Cancel(edit, part, version);
            });
        }

        var named = message.Overrides.Where(one => stored.PartAt(one.Key) is { } copy && !ReceivedVersion.OfMessage(one.Value).IsOlderThan(copy))
            .ToDictionary(one => one.Key, one => ReceivedVersion.OfMessage(one.Value));
        var complete = AddedOverrides.Add(stored, named.Keys);
        return complete.Edit(edit =>
        {
            foreach (var part in complete.Parts.Where(part => part.Key is { } key && named.ContainsKey(key)))
                Cancel(edit, part, named[part.Key!.Value]);
            ReceivedExceptions.AddRemoved(edit, complete, named.Keys);

            // An instance for whose override there is no room is removed.
            foreach (var key in named.Keys.Where(key => complete.PartOf(key) is null && complete.HasInstance(key)))
                edit.Add(complete.Master!.Component, MessageWriter.LineOf("EXDATE", complete.DateOf(key)));
        });
    }

    private static void Cancel(BodyEdit edit, EventPart part, ReceivedVersion version)
    {
        if (part.IsCancelled && ReceivedVersion.OfCopy(part) == version)
            return;
        edit.Set(part.Component, "STATUS", "CANCELLED");
        edit.Set(part.Component, "SEQUENCE", Math.Max(part.Sequence, version.Sequence).ToString(CultureInfo.InvariantCulture));
        edit.Set(part.Component, ReceivedVersion.Property, version.ToString());
        if (version.Stamp is { } stamp)
            edit.Set(part.Component, "DTSTAMP", MessageWriter.TextOf(stamp));
    }
}

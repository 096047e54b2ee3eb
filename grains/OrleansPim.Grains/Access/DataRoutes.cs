using OrleansPim.Grains.State;
using OrleansPim.Grains.State.Format;

namespace OrleansPim.Grains.Access;

/// <summary>Closes the routes by which an account's future data could reach a thief who is signed out. Pure.</summary>
internal static class DataRoutes
{
    /// <summary>Ends push, and turns the accepted shares into invitations again, in a copy of the record.</summary>
    /// <remarks>The thief may own a received share. Unlike a share that was left, such an invitation neither expires nor is evicted.</remarks>
    public static void Close(StoredSubscriber record)
    {
        record.PushEndpoints.Clear();
        foreach (var link in record.ShareLinks.Where(link => link.State == (int)ShareState.Accepted))
        {
            (link.State, link.IsDismissed, link.IsPaused) = ((int)ShareState.Invited, false, true);

            // Securing must not fail for lack of space, and the record has none beyond its budgets.
            if (!AccountRecord.ShareLinksFit(record))
                link.IsPaused = false;
        }
    }

    /// <summary>Accepts the shares again that were accepted in an earlier state, in a copy of the record.</summary>
    public static void Reopen(StoredSubscriber record, SubscriberState past)
    {
        // After a loss in the owner's ledger, an accepted mount needs a pause (rule L11).
        var accepted = past.Stored.ShareLinks.Where(link => link.State == (int)ShareState.Accepted).Select(link => (link.Id, link.Epoch)).ToHashSet();
        foreach (var link in record.ShareLinks.Where(link => link.State == (int)ShareState.Invited && accepted.Contains((link.Id, link.Epoch))))
            (link.State, link.IsPaused) = ((int)ShareState.Accepted, false);
    }

    /// <summary>The mutation that resets a default calendar which is not the account's own; none if it is.</summary>
    public static IEnumerable<Mutation> ResetDefaultCalendar(SubscriberState state)
    {
        var defaults = DefaultsOf(state);
        return state.FindCollection(defaults.Calendar) is null ? ChooseCalendar(defaults, CollectionId.Calendar) : [];
    }

    /// <summary>The mutation that reverses <see cref="ResetDefaultCalendar"/>; none if it changed nothing, or another calendar was chosen since.</summary>
    public static IEnumerable<Mutation> RevertDefaultCalendar(SubscriberState state, SubscriberState past)
    {
        var (defaults, chosen) = (DefaultsOf(state), DefaultsOf(past).Calendar);
        var wasReset = defaults.Calendar == CollectionId.Calendar && past.FindCollection(chosen) is null;
        return wasReset ? ChooseCalendar(defaults, chosen) : [];
    }

    private static EventDefaults DefaultsOf(SubscriberState state) =>
        EventDefaults.Read(PropertyList.ToDictionary(state.FindCollection(CollectionId.Calendar)?.Stored.Properties));

    private static IEnumerable<Mutation> ChooseCalendar(EventDefaults defaults, CollectionId calendar)
    {
        if ((defaults with { Calendar = calendar }).ToChange(defaults) is not { } change)
            return [];
        var set = new CollectionPropertiesSet { Key = CollectionId.Calendar.ToKey(), Changes = { PropertyList.ToChanges(change.Properties) } };
        return [new Mutation { CollectionPropertiesSet = set }];
    }
}

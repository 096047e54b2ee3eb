using OrleansPim.Grains.State.Format;

namespace OrleansPim.Grains.State;

/// <summary>Adds <see cref="NewWindowsKept"/> to an entry whose deletions would otherwise displace a window that still counts. Pure.</summary>
internal static class DeletionWindowMarker
{
    /// <summary>Returns the decision, with the marker if it needs one. Call it only if versions before 0.7.0 no longer serve.</summary>
    public static Decision<TResult> Add<TResult>(SubscriberState state, DateTimeOffset time, Decision<TResult> decision)
    {
        var collections = decision.Mutations.Select(DeletionWindows.KeyOfDeletion).OfType<CollectionKey>().Distinct().Count();
        if (collections == 0 || collections <= state.Deletions.CountRoom(time.ToUnixTimeMilliseconds()))
            return decision;
        var marker = new Mutation { NewWindowsKept = new NewWindowsKept() };
        return decision.TryReplace([.. decision.Mutations, marker]) ?? decision;
    }
}

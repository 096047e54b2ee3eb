using OrleansPim.Grains.State.Format;

namespace OrleansPim.Grains.State;

/// <summary>Compares a state with the one that was read from its snapshot. It uses none of <see cref="StateRecords"/>, which it checks. Pure.</summary>
internal static class StateComparison
{
    /// <summary>Returns for each part whether it is equal.</summary>
    public static IEnumerable<bool> Compare(SubscriberState written, SubscriberState read)
    {
        // Only a state that came from a snapshot has a sequence in its account record.
        yield return written.Sequence == read.Sequence && new StoredSubscriber(written.Stored) { Sequence = read.Stored.Sequence }.Equals(read.Stored);
        yield return written.Devices.Values.SequenceEqual(read.Devices.Values);
        yield return written.Deletions.All.SequenceEqual(read.Deletions.All);
        yield return written.Scheduling.Equals(read.Scheduling);
        yield return written.Uploads.SequenceEqual(read.Uploads);
        yield return written.RefusedFiles.SequenceEqual(read.RefusedFiles) && written.Notices.SequenceEqual(read.Notices);
        yield return written.Records.Deleted.All.SequenceEqual(read.Records.Deleted.All);
        yield return written.Collections.Keys.SequenceEqual(read.Collections.Keys);
        foreach (var isEqual in Compare(written.Requests.ToRecords().Concat(written.UnknownRecords), read.Requests.ToRecords().Concat(read.UnknownRecords)))
            yield return isEqual;
        foreach (var (one, other) in written.Collections.Values.Zip(read.Collections.Values))
        {
            yield return one.Stored.Equals(other.Stored) && one.ItemCount == other.ItemCount && one.Items.Tombstones.Count == other.Items.Tombstones.Count;
            foreach (var (item, copy) in one.Items.Items.Zip(other.Items.Items))
                yield return item.Equals(copy);
            foreach (var (tombstone, copy) in one.Items.Tombstones.Zip(other.Items.Tombstones))
                yield return (tombstone.Key, tombstone.Value) == (copy.Key, copy.Value);
        }
    }

    private static IEnumerable<bool> Compare(IEnumerable<ReadOnlyMemory<byte>> written, IEnumerable<ReadOnlyMemory<byte>> read)
    {
        using var copies = read.GetEnumerator();
        foreach (var record in written)
            yield return copies.MoveNext() && record.Span.SequenceEqual(copies.Current.Span);
        yield return !copies.MoveNext();
    }
}

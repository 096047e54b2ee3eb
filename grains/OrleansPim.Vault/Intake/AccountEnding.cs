using OrleansPim.Grains.Accounts;
using OrleansPim.Grains.State;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Ledger;
using OrleansPim.Vault.History;
using OrleansPim.Vault.Keys;
using OrleansPim.Vault.Packs;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Vault.Intake;

/// <summary>Erases permanently deleted accounts from the vault: it writes an end for each, and omits their keys from later key sheets.</summary>
/// <param name="regions">What all ledgers share; only read.</param>
/// <param name="tips">Each subscriber's newest position in the vault.</param>
/// <param name="keys">The subscribers' keys.</param>
/// <param name="sink">Writes into the vault.</param>
internal sealed class AccountEnding(LedgerSettings regions, VaultTips tips, KeyRing keys, PackSink sink)
{
    /// <summary>Allows for a slow clock in a process that restores a deleted account.</summary>
    private static readonly TimeSpan ClockMargin = TimeSpan.FromDays(1);

    /// <summary>Ends the accounts whose grace period has expired. An account that cannot be read now is left for a later run.</summary>
    /// <param name="onlyRepeated">Whether only accounts with data after their end are checked. Checking the others replays their ledgers.</param>
    /// <param name="cancellationToken">Stops it.</param>
    /// <exception cref="VaultUnavailableException">The vault cannot be written.</exception>
    public async Task RunAsync(bool onlyRepeated, CancellationToken cancellationToken)
    {
        var gone = regions.Time.GetUtcNow() - AccountRemoval.Grace - ClockMargin;
        var written = sink.Written;
        foreach (var history in tips.Subscribers.Values.Where(tip => tip.IsEnded ? tip.IsRepeated : !onlyRepeated && IsDue(tip, gone)).ToList())
        {
            if (await IsGoneAsync(history, gone, cancellationToken))
                await sink.AddAsync(pack => End(pack, history), cancellationToken);
        }

        await sink.FlushAsync(cancellationToken);

        // Forget hashes the keys of all subscribers, so it is skipped where possible.
        if (!onlyRepeated || sink.Written > written)
            keys.Forget(tips.EndedKeys);
    }

    // The date is the silo's computation. So the vault also waits until it has known the deletion for the whole grace.
    private static bool IsDue(SubscriberTip tip, DateTimeOffset gone) => tip.DeletedAt <= gone && !(tip.DeletionStoredAt > gone + ClockMargin);

    // All keys end in one pack. After a crash between two packs, the account would count as ended while one of its keys stays.
    private void End(PackWriter pack, SubscriberTip history)
    {
        foreach (var key in keys.IdsOf(history.Subscriber.Value).DefaultIfEmpty())
            pack.End(history.Subscriber, history.Tip, key);
    }

    // Asks the regions, because the vault may have missed that the account was restored.
    private async Task<bool> IsGoneAsync(SubscriberTip history, DateTimeOffset gone, CancellationToken cancellationToken)
    {
        try
        {
            var blobs = regions.NewBlobs(history.Subscriber);
            await using var register = regions.NewRegister(blobs.Keys.Head);
            if (await register.ReadAsync(cancellationToken) is not { } value)
                return false;
            var head = LedgerHead.Read(history.Subscriber, value.Payload);
            var state = await new LedgerReplay<SubscriberState>(blobs, head, regions.Logger).RunAsync(cancellationToken);
            return head.Chain == history.Tip && state is { Stored.Deletion: { } deletion, ItemCount: 0 } && StateViews.ToTime(deletion.AtUnixMs) <= gone;
        }
        catch (ReplicationException)
        {
            return false;
        }
    }
}

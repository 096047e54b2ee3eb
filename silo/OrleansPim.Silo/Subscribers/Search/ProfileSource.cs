using OrleansPim.Client;
using OrleansPim.Contracts.Errors;
using OrleansPim.Contracts.Identity;
using OrleansPim.Grains.State;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Ledger.Format;

namespace OrleansPim.Silo.Subscribers.Search;

/// <summary>Reads profiles from the existence records, which costs the same for the largest subscriber as for a new one.</summary>
/// <remarks>Thread-safe.</remarks>
internal sealed class ProfileSource(LedgerSettings settings, PimClient client)
{
    /// <summary>Reads a profile. If the record has no copy of it, the subscriber's grain is asked to write one.</summary>
    /// <returns>The profile; <see langword="null"/> if there is no such subscriber.</returns>
    /// <exception cref="PimException">The profile cannot be read now.</exception>
    public async Task<ProfileCopy?> ReadAsync(string id, CancellationToken cancellationToken)
    {
        var (exists, copy) = await ReadCopyAsync(id, cancellationToken);
        if (!exists || copy is not null)
            return exists ? copy : null;

        // The copy has more than the profile.
        var profile = await client.Operator.Subscriber(SubscriberId.Parse(id)).PublishProfileAsync(cancellationToken);
        return (await ReadCopyAsync(id, cancellationToken)).Copy ?? new ProfileCopy(profile);
    }

    /// <summary>Whether there is such a subscriber, and the copy of the profile if there is one.</summary>
    /// <exception cref="UnavailableException">The record cannot be read now.</exception>
    public async Task<(bool Exists, ProfileCopy? Copy)> ReadCopyAsync(string id, CancellationToken cancellationToken)
    {
        try
        {
            var (stage, note) = await new LedgerExistence(settings, new LedgerId(id)).ReadNoteAsync(cancellationToken);
            return (stage == ExistenceStage.Active, note is null ? null : StoredProfiles.Read(note));
        }
        catch (ReplicationException exception)
        {
            throw new UnavailableException(exception.Message, exception);
        }
    }
}

using Google.Protobuf;
using OrleansPim.Grains.State.Format;
using OrleansPim.Replication.Errors;

namespace OrleansPim.Grains.State;

/// <summary>
/// Converts profiles to and from their stored form: in the ledger, and in the existence record's note, which a search reads without opening the ledger.
/// </summary>
internal static class StoredProfiles
{
    /// <summary>Returns the stored form; <see langword="null"/> for an empty profile.</summary>
    public static StoredProfile? ToStored(this SubscriberProfile? profile) => profile?.Trimmed() is { } trimmed && trimmed != SubscriberProfile.Empty
        ? new StoredProfile { Name = trimmed.Name ?? "", Email = trimmed.Email ?? "", Phone = trimmed.Phone ?? "", Language = trimmed.Language ?? "", TimeZone = trimmed.TimeZone ?? "" }
        : null;

    /// <summary>The profile of a state; a deleted account has none.</summary>
    public static SubscriberProfile Of(SubscriberState state) => ToProfile(Find(state));

    /// <summary>The note for a state.</summary>
    public static ByteString NoteOf(SubscriberState state, bool? isEmailConfirmed)
    {
        var note = new StoredProfile(Find(state) ?? new StoredProfile()) { IsSuspended = state.IsSuspended() && !state.IsDeleted, TrustedEmail = null };
        note.Deleted = state.Stored.Deletion?.Profile;
        if (note.Email.Length > 0 && isEmailConfirmed is { } known)
            note.IsEmailConfirmed = known;
        return note.ToByteString();
    }

    /// <summary>Parses a note.</summary>
    /// <exception cref="CorruptReplicasException">It cannot be parsed.</exception>
    public static ProfileCopy Read(ByteString note)
    {
        try
        {
            var stored = StoredProfile.Parser.ParseFrom(note);
            return new ProfileCopy(ToProfile(stored), stored.HasIsEmailConfirmed ? stored.IsEmailConfirmed : null)
            {
                IsSuspended = stored.IsSuspended,
                Deleted = stored.Deleted is null ? null : ToProfile(stored.Deleted),
            };
        }
        catch (InvalidProtocolBufferException exception)
        {
            throw new CorruptReplicasException("The note of an existence record cannot be parsed.", exception);
        }
    }

    // An older release that deletes an account leaves the profile in it.
    private static StoredProfile? Find(SubscriberState state) => state.Stored.Deletion is null ? state.Stored.Profile : null;

    private static SubscriberProfile ToProfile(StoredProfile? stored) => stored is null
        ? SubscriberProfile.Empty
        : new SubscriberProfile { Name = stored.Name, Email = stored.Email, Phone = stored.Phone, Language = stored.Language, TimeZone = stored.TimeZone }.Trimmed();
}

/// <summary>The copy of a profile in the note of an existence record.</summary>
/// <param name="Profile">The profile.</param>
/// <param name="IsEmailConfirmed">Whether the address was confirmed or only typed; <see langword="null"/> if an operator or an older version set it.</param>
internal sealed record ProfileCopy(SubscriberProfile Profile, bool? IsEmailConfirmed = null)
{
    /// <summary>Whether the account is suspended and not deleted.</summary>
    public bool IsSuspended { get; init; }

    /// <summary>The name, address and phone that a deleted account had; <see langword="null"/> for any other account.</summary>
    public SubscriberProfile? Deleted { get; init; }
}

using Google.Protobuf;
using OrleansPim.Grains.State;
using OrleansPim.Grains.State.Format;

namespace OrleansPim.Grains.Accounts;

/// <summary>Decides a change of an account's phone number. Pure.</summary>
internal static class NumberDecider
{
    /// <summary>Stores the number. A deleted account can get its number back before it returns.</summary>
    public static Decision<int> Decide(SubscriberState state, SetNumber change, DateTimeOffset time)
    {
        if (state.Stored.Deletion is { IsErased: true })
            return new Decision<int>(null, _ => throw AccountDeletion.Refusal()).EvenIfDeleted();
        if (state.Stored.Terms is { HasNumber: true, IsRecycled: false } terms && terms.Number == change.Number)
            return Decision<int>.Nothing(0).EvenIfDeleted();
        var record = AccountRecord.Copy(state);
        Apply(record, change, time);

        // The desk searches the profiles. One that kept the old number would be found for that number's next holder.
        if (!state.IsDeleted)
        {
            record.Profile ??= new StoredProfile();
            record.Profile.Phone = change.Number.Length > 0 ? $"+{change.Number}" : string.Empty;
        }

        return Decision<int>.Commit(AccountRecord.ToEntry(record, RequestKind.Account), _ => 0).EvenIfDeleted();
    }

    /// <summary>Writes the number into the record of a new account, and into its profile, unless that has one.</summary>
    public static void ApplyToNew(StoredSubscriber record, SetNumber change, DateTimeOffset time)
    {
        Apply(record, change, time);
        record.Profile ??= new StoredProfile();
        if (record.Profile.Phone.Length == 0)
            record.Profile.Phone = $"+{change.Number}";
    }

    /// <summary>Returns the number of an account, and what its profile says.</summary>
    public static AccountPhone PhoneOf(SubscriberState state, SubscriberId id)
    {
        var terms = state.Stored.Terms ?? new StoredTerms();
        var number = AccountPhone.NumberOf(id, terms.Generation, terms.HasNumber ? terms.Number : null);
        return new AccountPhone(terms.IsRecycled ? null : number, StoredProfiles.Of(state).Phone);
    }

    private static void Apply(StoredSubscriber record, SetNumber change, DateTimeOffset time)
    {
        var terms = record.Terms ??= new StoredTerms();
        terms.Number = change.Number;
        terms.NumberSinceUnixMs = time.ToUnixTimeMilliseconds();

        // An account that gets its number back must not refuse its own owner.
        var former = change.FormerHolder is { } identity ? ByteString.CopyFrom(identity.ToByteArray()) : ByteString.Empty;
        terms.FormerHolder = former == record.Access?.Provider?.Subject ? ByteString.Empty : former;
        terms.AdmitsFormerHolder = false;
        terms.IsRecycled = false;
    }
}

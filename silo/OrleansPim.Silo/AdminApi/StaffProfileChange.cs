using NodaTime;
using OrleansPim.Client;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Outbound.Mail;
using OrleansPim.Pages;
using OrleansPim.Replication;
using OrleansPim.Silo.Subscribers.Accounts;

namespace OrleansPim.Silo.AdminApi;

/// <summary>Replaces a subscriber's profile for staff, and notifies the former e-mail address if that changes. Thread-safe.</summary>
internal sealed class StaffProfileChange(AccountNumbers numbers, AccountMail mail, Vocabulary vocabulary, IIdSource ids, TimeProvider time)
{
    public async Task RunAsync(SubscriberClient subscriber, SubscriberProfile profile, CancellationToken cancellationToken)
    {
        var before = await subscriber.GetInfoAsync(ReadConsistency.Linearizable, cancellationToken);
        await numbers.CheckPhoneAsync(before, profile.Trimmed().Phone, cancellationToken);

        // An aborted request must not change the address without the notice.
        await subscriber.SetProfileAsync(new RequestId(ids.NextId()), DeviceId.Administration, profile, CancellationToken.None);
        if (profile.Trimmed().Email == before.Profile?.Email)
            return;
        var words = vocabulary.For(Language.Find(before.Profile?.Language) ?? Language.English, DateTimeZone.Utc, time.GetUtcNow());
        await mail.NotifyAsync(before.Id, AccountMail.FindAddress(before), words["page.address-changed"], words["page.address-changed.text", before.Id]);
    }
}

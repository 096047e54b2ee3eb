using Google.Protobuf.Reflection;
using OrleansPim.Grains.State.Format;

namespace OrleansPim.Tests.Grains.Access;

/// <summary>Goal: securing forgets no field that decides who gets in, or where data goes. Method: every stored field has one line here.</summary>
/// <remarks>A message with a line of its own is treated as a whole. <see cref="AccountSecuringTests"/> tries the effects.</remarks>
public sealed class SecuredFieldsTests
{
    private static readonly (MessageDescriptor Message, string Fields, string Effect)[] Lines =
    [
        (StateRecord.Descriptor, "device upload", "all end"),
        (StateRecord.Descriptor, "subscriber collection scheduling", "see their fields"),
        (StateRecord.Descriptor, "item tombstone deleted_photo item_block body_block", "stay: data, which an undo repairs"),
        (StateRecord.Descriptor, "request deletion_window refused_file notice", "stay: records of the past"),

        (StoredSubscriber.Descriptor, "access profile deletion", "see their fields"),
        (StoredSubscriber.Descriptor, "grants", "are paused"),
        (StoredSubscriber.Descriptor, "share_links", "accepted ones become invitations"),
        (StoredSubscriber.Descriptor, "calendar_links push_endpoints", "all end"),
        (StoredSubscriber.Descriptor, "feeds", "stay: they only bring data in"),
        (StoredSubscriber.Descriptor, "push_secret", "stays: no device learns it"),
        (StoredSubscriber.Descriptor, "terms", "stay: only the carrier changes them"),
        (StoredSubscriber.Descriptor, "epoch created_unix_ms sequence former_lives recovery born_unix_ms", "stay: the ledger's own"),
        (StoredSubscriber.Descriptor, "rollback resync awaits_data listing_pause operator_resumed_unix_seconds", "stay: they protect phones after a loss"),
        (StoredSubscriber.Descriptor, "deletions_on_purpose has_ended_calendar_share", "stay: records of the past"),

        (StoredAccess.Descriptor, "provider", "see its fields"),
        (StoredAccess.Descriptor, "links recovery_codes email_confirmation", "all end"),
        (StoredAccess.Descriptor, "mail_generation", "rises, which ends what came from the mailbox"),
        (StoredAccess.Descriptor, "typed_email", "ends with the address that it marks, or if that is established"),
        (StoredAccess.Descriptor, "has_own_password", "is set by a new password, and in a deleted account"),
        (StoredAccess.Descriptor, "signed_out", "gains the devices, which only an owner or staff can reinstate"),
        (StoredAccess.Descriptor, "recovery_salt recovery_maker recovery_maker_salt recovery_mail_stamp", "stay: void without codes"),
        (StoredAccess.Descriptor, "email_confirmed_day", "stays: void without a confirmation"),
        (StoredAccess.Descriptor, "session_ends", "stay: they only end sessions, and are void once their device's stamp has ended"),
        (StoredAccess.Descriptor, "failures claims is_welcome_dismissed", "stay: records of the past"),

        (StoredLink.Descriptor, "hash purpose until_unix_ms epoch by by_stamp name replaces mail_stamp scope", "end with the link"),
        (StoredLink.Descriptor, "is_seen_by_staff seen_by secures_account keeps_email", "end with the link"),

        (StoredProviderLink.Descriptor, "subject linked_unix_ms", "end if the link is recent, unless its person asks"),
        (StoredProviderLink.Descriptor, "refused", "gains that subject"),
        (StoredProviderLink.Descriptor, "not_before_unix_ms", "rises, which ends all tokens, and the passwords that derive from the salt"),
        (StoredProviderLink.Descriptor, "issuer salt is_blocked", "stay"),

        (StoredProfile.Descriptor, "email is_email_provisioned", "return to the last trusted address, unless staff entered them or the owner keeps them"),
        (StoredProfile.Descriptor, "trusted_email own_email is_own_email_provisioned", "end once the address is trusted"),
        (StoredProfile.Descriptor, "name phone language time_zone", "stay: they open nothing"),
        (StoredProfile.Descriptor, "is_email_confirmed is_suspended deleted", "are only in the note, which follows"),

        (StoredAccountDeletion.Descriptor, "is_secured", "is set, so that the return is secured too"),
        (StoredAccountDeletion.Descriptor, "shares_to_copy", "all end"),
        (StoredAccountDeletion.Descriptor, "profile", "stays: staff find the account by it, and the return does not use it"),
        (StoredAccountDeletion.Descriptor, "at_unix_ms before_sequence shares is_erased", "stay: records of the past"),

        (StoredCollection.Descriptor, "properties", "the default calendar becomes an own one"),
        (StoredCollection.Descriptor, "key components created_sequence created_unix_ms sequence sync_floor origin_sequence returned_sequence", "stay: data"),

        (StoredScheduling.Descriptor, "options", "see their fields"),
        (StoredScheduling.Descriptor, "jobs asked", "stay: messages about earlier changes"),
        (StoredScheduling.Descriptor, "messages known_senders blocked_senders", "stay: they only bring data in"),
        (StoredScheduling.Descriptor, "inbox_sequence received round delivery counts withdrawn forwarded member_events notice_pace traces", "stay: records"),

        (StoredSchedulingOptions.Descriptor, "forwarding_secret shares_busy_time", "end"),
        (StoredSchedulingOptions.Descriptor, "secret former_secret token_members", "stay: a guest's token opens only that guest's invitation"),
        (StoredSchedulingOptions.Descriptor, "addresses", "stay: none signs in or receives a message"),
        (StoredSchedulingOptions.Descriptor, "sends_nothing omits_notice_mails", "stay: they only keep data in"),
    ];

    [Fact]
    public void Every_stored_field_has_one_line_that_says_what_securing_does_to_it()
    {
        var stored = Lines.Select(line => line.Message).Distinct().SelectMany(message => message.Fields.InDeclarationOrder()).Select(field => field.FullName);
        var listed = Lines.SelectMany(line => line.Fields.Split(' ').Select(name => $"{line.Message.FullName}.{name}"));

        Assert.Equal(stored.Order(StringComparer.Ordinal), listed.Order(StringComparer.Ordinal));
    }
}

using System.Collections.Frozen;

namespace OrleansPim.Silo.AdminApi.Carrier;

/// <summary>The descriptions of the fields in the carrier API's OpenAPI document. A test fails for a field that has none.</summary>
internal static class CarrierFields
{
    /// <summary>The descriptions, by schema and field.</summary>
    public static FrozenDictionary<string, string> Descriptions { get; } = new Dictionary<string, string>
    {
        ["Account.id"] = "The permanent id, which is also the user name. A later owner of a number has NUMBER.2, NUMBER.3, and so on.",
        ["Account.number"] = "The phone number in digits, or empty if it was removed. An account that never got one shows its id.",
        ["Account.otherNumber"] = "The phone of the profile if it differs from the number, or else null. Nobody signs in with it.",
        ["Account.status"] = "Whether the account is served. A deleted account has the status deleted even if it is suspended too.",
        ["Account.createdAt"] = "When the account was provisioned.",
        ["Account.plan"] = "The limits of the account.",
        ["Account.usedBytes"] = "The bytes that count towards the quota.",
        ["Account.suspension"] = "The suspension, or null if there is none.",
        ["Account.deletion"] = "The deletion, or null if the account is not deleted.",
        ["Account.isRecycled"] = "Whether the number has passed to another account. The field number then shows the former one.",
        ["Account.isOnHold"] = "Whether the account was created after a loss, and waits for the data of its devices.",
        ["Account.areListingsPaused"] = "Whether the devices get no listings after a restore or a recovery, until the owner confirms that their data is saved.",
        ["AccountDeletion.at"] = "When the account was deleted.",
        ["AccountDeletion.goneAt"] = "Until when the account can return. After that it is erased.",
        ["AccountPlan.name"] = "The carrier's label, in 1 to 32 printable ASCII characters. The service only stores it.",
        ["AccountPlan.quota"] = "The storage quota in bytes, from 1 MiB to 16 TiB, or null for the default. An account above it keeps its data.",
        ["AccountPlan.largestFile"] = "The largest photo, video or file in bytes, from 1 MiB to 4 GiB, or null for the default.",
        ["AccountSuspension.since"] = "When the suspension began.",
        ["AccountSuspension.by"] = "The name of the operator or program that ordered it.",
        ["AccountSuspension.isByProgram"] = "Whether a program ordered it. A program cannot end a person's suspension.",
        ["NewAccount.profile"] = "The subscriber's name and contact details.",
        ["NewAccount.number"] = "The phone number in any usual notation, or null if the id is the number or the account has none.",
        ["NewAccount.plan"] = "The limits of the account, or null for the defaults.",
        ["NewAccount.linkDays"] = "The lifetime of a setup link in days, or null if the subscriber signs in another way.",
        ["NewAccount.isNew"] = "Only after a loss: true if no phone has earlier data, so that the account is not put on hold.",
        ["NumberRequest.number"] = "The phone number in any usual notation, such as +49 171 1234567.",
        ["Problem.status"] = "The HTTP status.",
        ["Problem.detail"] = "The message for a person.",
        ["Problem.reason"] =
            "The cause, if the status has several: deleted, notDeleted, inUse, numberTaken, numberChanged, suspendedByPerson, shareExceeded or OnHold.",
        ["ProgramShare.accounts"] = "How many accounts the program may suspend, delete or downgrade within 24 hours.",
        ["ProgramShare.used"] = "How many accounts count towards the share now.",
        ["ProvisionedAccount.account"] = "The account.",
        ["ProvisionedAccount.isCreated"] = "Whether this request created the account. If not, it changed nothing.",
        ["ProvisionedAccount.link"] = "The setup link, if this request created the account and asked for one.",
        ["RepeatableRequest.requestId"] = "A random UUID. A retry with the same id signs nobody out who has signed in since.",
        ["SetupLink.path"] = "The path after the gateway's URL. It is a secret, and is shown only once.",
        ["SetupLink.until"] = "When the link expires.",
        ["SetupLinkRequest.days"] = "The lifetime of the link, in days.",
        ["SubscriberList.subscribers"] = "The ids.",
        ["SubscriberList.after"] = "The parameter after for the next page, or null if this is the last.",
        ["SubscriberProfile.name"] = "The full name, on one line.",
        ["SubscriberProfile.email"] = "The e-mail address.",
        ["SubscriberProfile.phone"] = "The phone number in any usual notation, such as +49 171 1234567.",
        ["SubscriberProfile.language"] = "A language tag, such as de or es-MX.",
        ["SubscriberProfile.timeZone"] = "A time zone of the tz database, such as Europe/Berlin.",
    }.ToFrozenDictionary(StringComparer.Ordinal);
}

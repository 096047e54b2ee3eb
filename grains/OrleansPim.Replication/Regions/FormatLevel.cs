namespace OrleansPim.Replication.Regions;

/// <summary>The newest release whose formats and rules a deployment may use. Earlier releases cannot read its configuration, and so serve nothing.</summary>
/// <remarks>It only rises, by <c>pim upgrade finalize</c>. Reading never depends on it. Code asks for one of the <see cref="Features"/>.</remarks>
internal enum FormatLevel
{
    /// <summary>No upgrade was ever finalized.</summary>
    First,

    /// <summary>Release 0.3.0. Encryption, which is new in 0.5.0, needs no level, because its key ring keeps older releases out (rule K4).</summary>
    Version3,

    /// <summary>Release 0.6.0.</summary>
    Version6,

    /// <summary>Release 0.7.0.</summary>
    Version7,

    /// <summary>Release 0.8.0.</summary>
    Version8,

    /// <summary>This release.</summary>
    Newest = Version8,
}

/// <summary>Names what waits for a <see cref="FormatLevel"/>, each with what an earlier release would do after a rollback.</summary>
internal static class Features
{
    /// <summary>Blob format 3, and longer summaries in heads. It cannot read them.</summary>
    public const FormatLevel CompressedBlobs = FormatLevel.Version3;

    /// <summary>It takes longer content for damage.</summary>
    public const FormatLevel VideosOver128MiB = FormatLevel.Version3;

    /// <summary>A sign-out there would not end them.</summary>
    public const FormatLevel RememberedBrowsers = FormatLevel.Version3;

    /// <summary>It cannot read their long entries.</summary>
    public const FormatLevel VideosOver1GiB = FormatLevel.Version6;

    /// <summary>Polls that need no read. It would add entries without ending a term.</summary>
    public const FormatLevel KeptHeads = FormatLevel.Version6;

    /// <summary>Reads are checked also for clients that bind no call. Its client library needs exceptions.</summary>
    public const FormatLevel CheckedReadsOfOldClients = FormatLevel.Version6;

    /// <summary>Plans, carriers' programs, suspensions in the ledger, and recycled numbers. It would ignore them.</summary>
    public const FormatLevel AccountTerms = FormatLevel.Version6;

    /// <summary>It would give such a password all data.</summary>
    public const FormatLevel PhotoPasswords = FormatLevel.Version6;

    /// <summary>It would treat the browsers' device as a phone, and revoke devices without ending the provider's tokens.</summary>
    public const FormatLevel ProviderSignIn = FormatLevel.Version6;

    /// <summary>It cannot read their mutation.</summary>
    public const FormatLevel ResumableUploads = FormatLevel.Version6;

    /// <summary>The state of photo backups, and the records of deleted photos. It cannot read their mutations.</summary>
    public const FormatLevel PhotoBackups = FormatLevel.Version6;

    /// <summary>It would show them.</summary>
    public const FormatLevel HiddenPhotos = FormatLevel.Version6;

    /// <summary>It would list the log's folder.</summary>
    public const FormatLevel ImportLog = FormatLevel.Version6;

    /// <summary>It refuses an ETag with a stamp, at which most phones discard their edit.</summary>
    public const FormatLevel StampedETags = FormatLevel.Version6;

    /// <summary>It cannot read them.</summary>
    public const FormatLevel Notices = FormatLevel.Version6;

    /// <summary>Cancellations that wait, and the question after a wipe. It would send a held job.</summary>
    public const FormatLevel HeldJobs = FormatLevel.Version6;

    /// <summary>Plans inside jobs, and a shard of the outbox index for each silo. It would miss both.</summary>
    public const FormatLevel CheapInvitations = FormatLevel.Version6;

    /// <summary>Further and former addresses, and a member's own invitations in a shared calendar. It would send them in the owner's name.</summary>
    public const FormatLevel SchedulingIdentities = FormatLevel.Version6;

    /// <summary>It would move the mails to the folder of unprocessed ones.</summary>
    public const FormatLevel ForwardingAddresses = FormatLevel.Version6;

    /// <summary>It would show the owner whose address it is.</summary>
    public const FormatLevel SharingByAddress = FormatLevel.Version6;

    /// <summary>It shows the owner's reminders to everybody who can write.</summary>
    public const FormatLevel PersonalReminders = FormatLevel.Version6;

    /// <summary>Notices and copies for the recipients of a deleted account, and its guests' tokens. It could not note the deletion.</summary>
    public const FormatLevel OwnerDeletions = FormatLevel.Version6;

    /// <summary>Entries that keep new deletion windows. It cannot read their mutation.</summary>
    public const FormatLevel DeletionWindowMarkers = FormatLevel.Version7;

    /// <summary>A put that first moves another photo away. Its check of a rollout would report a move that the request did not ask for.</summary>
    public const FormatLevel DisplacedPhotos = FormatLevel.Version7;

    /// <summary>Only a proven edit replaces a photo, and the grain numbers taken names. Its check of a rollout would report the other decisions.</summary>
    public const FormatLevel ProvenEdits = FormatLevel.Version8;

    /// <summary>A change of a photo applies to the stored spelling of its name. Its check of a rollout would report a name that was not requested.</summary>
    public const FormatLevel JoinedSpellings = FormatLevel.Version7;

    /// <summary>The notice about a stopped photo backup. It would forget that the notice was sent.</summary>
    public const FormatLevel StoppedBackupNotices = FormatLevel.Version7;

    /// <summary>A link that secures the account. It would only replace the account password.</summary>
    public const FormatLevel SecuredAccounts = FormatLevel.Version7;

    /// <summary>Securing resets the provider's link, the address and received shares, also of a deleted or held account. It would admit the thief.</summary>
    public const FormatLevel CompleteSecuring = FormatLevel.Version8;

    /// <summary>A sign-out that ends the copies of a session's cookie. Its silos lack the call, and its gateways would accept the cookie.</summary>
    public const FormatLevel EndedSessions = FormatLevel.Version8;

    /// <summary>A reset by staff that ends the old passwords. Its check of a rollout would report the other decision.</summary>
    public const FormatLevel PasswordResets = FormatLevel.Version8;

    /// <summary>The withdrawal of single links of staff. Its silos lack the call, and do not record who has seen a link.</summary>
    public const FormatLevel SingleWithdrawals = FormatLevel.Version8;

    /// <summary>A restore that leads to over 16,000 collections. It could not open the ledger.</summary>
    public const FormatLevel ManyCollections = FormatLevel.Version7;

    /// <summary>Numbers that differ from the id, and lookups that rely on name records. It would ignore the numbers, and write no records.</summary>
    public const FormatLevel NameRecords = FormatLevel.Version7;

    /// <summary>The refusal of a second phone number in a profile. Its check of a rollout would report the refusal.</summary>
    public const FormatLevel OnePhoneNumber = FormatLevel.Version8;

    /// <summary>The name, address and phone of a deleted account, for the search. Its erasure would leave them in the existence record.</summary>
    public const FormatLevel SearchableDeletions = FormatLevel.Version8;

    /// <summary>Shares that wait for the confirmation of their address. It does not know the change that delivers one.</summary>
    public const FormatLevel AwaitedAddresses = FormatLevel.Version8;

    /// <summary>The entry that reduces an account to its id. It cannot read the mutation.</summary>
    public const FormatLevel ErasedAccounts = FormatLevel.Version7;

    /// <summary>A new silo's trials of calls. As the judge of a rollout, it could not run them.</summary>
    public const FormatLevel DecisionTrials = FormatLevel.Version7;
}

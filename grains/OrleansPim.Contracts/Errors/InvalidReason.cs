namespace OrleansPim.Contracts.Errors;

/// <summary>Specifies the rule that a request violates.</summary>
[GenerateSerializer, Alias("pim.InvalidReason")]
public enum InvalidReason
{
    /// <summary>The subscriber id is invalid.</summary>
    SubscriberId = 1,

    /// <summary>The subscriber was never provisioned.</summary>
    UnknownSubscriber = 2,

    /// <summary>The collection id is invalid.</summary>
    CollectionId = 3,

    /// <summary>The item name is invalid.</summary>
    ItemName = 4,

    /// <summary>The device id is invalid.</summary>
    DeviceId = 5,

    /// <summary>The request id is empty, or was already used for a different request. Nothing changed.</summary>
    RequestId = 6,

    /// <summary>The request has no changes, or more than <see cref="ChangeRequest.MaximumChanges"/>.</summary>
    ChangeCount = 7,

    /// <summary>An item, a property or the whole request exceeds its size limit.</summary>
    TooLarge = 8,

    /// <summary>A page limit is out of range.</summary>
    Limit = 9,

    /// <summary>A content reference is malformed.</summary>
    Content = 10,

    /// <summary>The name or value of a property is invalid.</summary>
    Property = 11,

    /// <summary>The content was not uploaded, or was garbage-collected before an item referred to it. Upload it again.</summary>
    ContentMissing = 12,

    /// <summary>The responding silo runs the version whose changes are to be reverted. Replace the silos first.</summary>
    ReleaseInUse = 13,

    /// <summary>The subscriber is not on hold, or the reason for the hold is not a loss that can be accepted.</summary>
    NotHeld = 14,

    /// <summary>The requested point is in a part of the history that is lost.</summary>
    HistoryLost = 15,

    /// <summary>The account is not deleted.</summary>
    NotDeleted = 16,

    /// <summary>
    /// The body is not a vCard or calendar object, or does not match its change. The client library detects this before it sends the request.
    /// </summary>
    Format = 17,

    /// <summary>The collection to list or watch does not exist. The client library reports this.</summary>
    CollectionMissing = 18,

    /// <summary>A profile field is malformed, or the account is deleted.</summary>
    Profile = 19,

    /// <summary>The share names the owner or no subscriber as its recipient, or its collection is neither a calendar nor an address book.</summary>
    Share = 30,

    /// <summary>An argument is malformed, or does not fit the other arguments or the account.</summary>
    Argument = 35,

    /// <summary>The change, item or moment that the request names is not in the history.</summary>
    NotFound = 36,

    /// <summary>A secret calendar URL or a feed is malformed.</summary>
    Feed = 40,

    /// <summary>The caller has written to another subscriber's ledger too often. Unlike the other reasons, this one is transient: retry later.</summary>
    RateLimited = 55,

    /// <summary>The caller's device or account has uploaded too much content that no change refers to. This reason is transient: retry later.</summary>
    UploadLimit = 56,

    /// <summary>The restore or undo would make the subscriber too large for the silo's memory budget.</summary>
    MemoryLimit = 57,

    /// <summary>The undo would exceed its <see cref="History.UndoRequest.Quota"/>.</summary>
    QuotaExceeded = 58,

    /// <summary>The sync position is truncated, altered, or was issued for another subscriber or collection. The client library reports this.</summary>
    Position = 70,

    /// <summary>
    /// The changes since the sync position are no longer known. Sync again without a position. After the last page, delete the local items that
    /// were not listed, unless they have unsent changes. The client library reports this.
    /// </summary>
    PositionExpired = 71,

    /// <summary>The stream of an item's body failed or ended early. No item was stored. The client library reports this.</summary>
    UploadInterrupted = 72,

    /// <summary>The call's <see cref="CallerCredential"/> has been revoked. Authenticate again.</summary>
    CredentialRevoked = 80,

    /// <summary>The call's <see cref="CallerCredential"/> is valid, but lacks the right to make this call.</summary>
    NotAuthorized = 81,

    /// <summary>
    /// The account is deleted. Keep any local copy: an operator can restore the account. A call with a <see cref="CallerCredential"/> of that account gets
    /// <see cref="CredentialRevoked"/> instead.
    /// </summary>
    AccountDeleted = 82,

    /// <summary>Too many calls are waiting to read the subscriber's history. This reason is transient: retry later.</summary>
    HistoryReadLimit = 90,

    /// <summary>The account is suspended. Keep the local copy and the credential, and retry in a few minutes.</summary>
    AccountSuspended = 120,

    /// <summary>An older version may still run, and would ignore the change. Run <c>pim upgrade finalize</c> first.</summary>
    UpgradeNotFinalized = 121,

    /// <summary>The resumable upload was never begun, was canceled or replaced, or has expired. Begin it again.</summary>
    UploadMissing = 210,

    /// <summary>The bytes do not continue the upload, or some are still missing. The upload is kept: read its state, and continue from there.</summary>
    UploadOffset = 211,

    /// <summary>The bytes, the length or the hash contradict what arrived earlier. The client library reports this, and has discarded the upload.</summary>
    UploadMismatch = 212,
}

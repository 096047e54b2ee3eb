using System.Diagnostics.CodeAnalysis;
using System.Net.Sockets;
using System.Xml;
using Amazon.Runtime;
using OrleansPim.Replication.Stores;
using OrleansPim.Stores.Cloud;

namespace OrleansPim.Stores.S3;

/// <summary>Translates the failures of an S3 client, for regions and for the vault.</summary>
/// <remarks>Source: Amazon, "Error responses" in the S3 API reference.</remarks>
internal static class S3Failure
{
    /// <summary>The reason why a region cannot use a bucket with Object Lock.</summary>
    public const string ObjectLock = "The bucket has Object Lock, which would retain every overwritten record. A region needs a bucket without it.";

    /// <summary>Tells whether a call failed because of the store, and not because the wait was canceled or because of a bug.</summary>
    public static bool IsOfStore(Exception failure, CancellationToken cancellationToken) => failure switch
    {
        OperationCanceledException => !cancellationToken.IsCancellationRequested,
        S3RefusalException or AmazonServiceException or AmazonClientException => true,
        HttpRequestException or SocketException or IOException or TimeoutException or ObjectDisposedException or XmlException or FormatException => true,
        _ => false,
    };

    /// <summary>Returns the failure that an exception of the client stands for.</summary>
    /// <param name="failure">The client's exception.</param>
    /// <param name="permission">The permission that the request needs, such as <c>s3:GetObject</c>.</param>
    /// <param name="owner">The expected owner of the bucket, if one is configured.</param>
    /// <param name="findings">The findings about the server.</param>
    public static RegionUnavailableException From(Exception failure, string permission, string? owner, S3Findings findings) => failure switch
    {
        S3RefusalException refusal => Refused(refusal, permission, owner, findings),
        AmazonUnmarshallingException or XmlException or FormatException => Foreign("Its body cannot be parsed."),
        AmazonServiceException { StatusCode: not 0 } refusal => Refused(
            new(refusal.StatusCode, refusal.ErrorCode, text: null) { MentionsKms = S3RefusalException.NamesKms(refusal.ErrorCode, refusal.Message) },
            permission,
            owner,
            findings),
        S3CredentialException => new(RegionFailure.Denied, failure.Message),
        S3TimeoutException or TimeoutException or OperationCanceledException =>
            new(RegionFailure.TimedOut, "The server did not respond within the network timeout."),
        S3BrokenBodyException => new(RegionFailure.Unreachable, "The server's response broke off, or is too long.", failure) { IsBrokenRead = true },
        ObjectDisposedException => new(RegionFailure.Unreachable, "The store was closed."),
        AmazonClientException or AmazonServiceException => new(RegionFailure.Unreachable, $"The request failed: {failure.Message}", failure),
        _ => new(RegionFailure.Unreachable, "The server cannot be reached, or the connection was interrupted.", failure),
    };

    /// <summary>Returns the failure for a response that an S3 service would not give.</summary>
    public static RegionUnavailableException Foreign(string detail) =>
        new(RegionFailure.Unreachable, $"The response is not from an S3 service. {detail} Check Endpoint and any proxy on the way.") { IsResponse = true };

    /// <summary>Tells whether a text from a response is safe to repeat in a message or a header.</summary>
    public static bool IsWord([NotNullWhen(true)] string? text) =>
        text is { Length: > 0 and <= S3Limits.LongestWord } && text.All(character => char.IsAsciiLetterOrDigit(character) || character == '-');

    private static RegionUnavailableException Refused(S3RefusalException refusal, string permission, string? owner, S3Findings findings)
    {
        var (reason, cause) = CauseOf(refusal, permission, owner);
        var isSkew = refusal.Code == "RequestTimeTooSkewed" || (refusal.Status == 403 && findings.IsClockWrong);
        if (isSkew)
            cause = $"{cause} {ClockSkew.Describe(findings.ClockAhead, "server")}".TrimStart();
        var response = $"{refusal.Status} {refusal.Code}".TrimEnd();
        return new(reason, $"The server returned {response}. {cause}".TrimEnd(), refusal)
        {
            RetryAfter = refusal.RetryAfter,
            IsClockSkew = isSkew,
            IsResponse = true,
        };
    }

    private static (RegionFailure Reason, string Cause) CauseOf(S3RefusalException refusal, string permission, string? owner) => refusal switch
    {
        { Code: "NoSuchBucket" } => (RegionFailure.Missing, "The bucket does not exist: it was deleted, or was never created."),
        { Code: "RequestTimeTooSkewed" } => (RegionFailure.Denied, string.Empty),
        { Code: "ExpiredToken" or "TokenRefreshRequired" } => (RegionFailure.Denied, "The credential has expired."),
        { Code: "InvalidAccessKeyId" or "InvalidToken" } => (RegionFailure.Denied, "The access key is unknown: it is mistyped, was revoked or has expired."),
        { Code: "SignatureDoesNotMatch" } => (RegionFailure.Denied, "The secret key is wrong, or a proxy changes the requests."),
        { Code: "AllAccessDisabled" or "AccountProblem" } => (RegionFailure.Denied, "The provider has disabled the bucket or its account."),
        { Status: 301 or 307 } or { Code: "AuthorizationHeaderMalformed" or "IllegalLocationConstraintException" or "InvalidRegion" } => (
            RegionFailure.Denied,
            $"The bucket is in another region{(IsWord(refusal.BucketRegion) ? $", {refusal.BucketRegion}" : string.Empty)}. Correct Region or Endpoint."),
        { Status: 400 or 403, MentionsObjectLock: true } => (RegionFailure.Denied, ObjectLock),
        { IsAtVersionLimit: true } => (
            RegionFailure.Full,
            "An object has reached the provider's limit of versions per object. "
            + "Expire its noncurrent versions, and move the region to a bucket without versioning (docs/reference/providers.md)."),
        { Status: 400 or 403, MentionsKms: true } => (
            RegionFailure.Denied, "The bucket's KMS key is disabled or missing, or the credential lacks kms:GenerateDataKey or kms:Decrypt for it."),
        { Code: "KeyTooLongError" } => (
            RegionFailure.Denied, "The blob's name is too long for this server. Names have up to 1,024 bytes and no slash; raise the server's limit."),
        { Code: "InvalidObjectState" } => (RegionFailure.Archived, "A blob is in an archive storage class, and cannot be read until it is restored."),
        { Status: 507 } or { Code: "QuotaExceeded" } => (RegionFailure.Full, "The bucket or its server is full."),
        { Status: 401 or 403 } => (
            RegionFailure.Denied,
            $"The credential lacks {permission}, or the bucket belongs to another account{(string.IsNullOrEmpty(owner) ? string.Empty : $" than {owner}")}."),
        { Status: 501 } => (RegionFailure.Denied, "The server does not implement this request or its condition."),
        _ => (TransientStatus.ReasonOf(refusal.Status, refusal.Code), string.Empty),
    };
}

using System.Globalization;
using System.Net.Sockets;
using System.Xml;
using Azure;
using Azure.Identity;
using Azure.Storage.Blobs.Models;
using OrleansPim.Replication.Stores;
using OrleansPim.Stores.Cloud;

namespace OrleansPim.Stores.Azure;

/// <summary>Translates the errors of Azure and its SDK into the failures of a region store.</summary>
/// <remarks>
/// Only Azure's own error codes mean "absent" or "lost race": a 404 or 412 without one comes from an intermediary. The body of an error
/// is never passed on, because for an invalid signature it contains the whole request.
/// Source: Microsoft, "Blob service error codes" and "Common REST API error codes".
/// </remarks>
internal static class AzureFailure
{
    /// <summary>A documented error code for which the SDK has no constant.</summary>
    private const string ImmutableDueToLegalHold = "BlobImmutableDueToLegalHold";

    /// <summary>Tells whether Azure said that the store is there and holds no such blob.</summary>
    public static bool IsAbsent(RequestFailedException failure) =>
        failure.Status == 404 && failure.ErrorCode == BlobErrorCode.BlobNotFound;

    /// <summary>Tells whether Azure said that the blob is not in the expected version.</summary>
    public static bool IsLostRace(RequestFailedException failure) =>
        (failure.Status is 409 or 412
            && (failure.ErrorCode == BlobErrorCode.ConditionNotMet || failure.ErrorCode == BlobErrorCode.BlobAlreadyExists))
        || IsAbsent(failure);

    /// <summary>Tells whether Azure said that the container was there already.</summary>
    public static bool IsContainerThere(RequestFailedException failure) =>
        failure.Status == 409 && failure.ErrorCode == BlobErrorCode.ContainerAlreadyExists;

    /// <summary>Whether an exception is a store failure, rather than a cancellation or a bug.</summary>
    public static bool IsOfStore(Exception failure, CancellationToken cancellationToken) => failure switch
    {
        OperationCanceledException => !cancellationToken.IsCancellationRequested,
        RequestFailedException or AuthenticationFailedException or IOException or ObjectDisposedException => true,
        // A reset while connecting surfaces as a raw SocketException, which Azure's SDK does not wrap.
        HttpRequestException or SocketException => true,
        // The SDK retries an interrupted body, and after the fifth attempt throws all the failures together.
        AggregateException => true,
        // The SDK throws these for a response that it cannot parse.
        XmlException or FormatException or InvalidOperationException => true,
        _ => false,
    };

    /// <summary>The failure that an exception of the client stands for.</summary>
    /// <param name="failure">The client's exception.</param>
    /// <param name="now">This machine's time, which is compared with the account's if the request was denied.</param>
    public static RegionUnavailableException From(Exception failure, DateTimeOffset now) => failure switch
    {
        RequestFailedException { Status: 0 } unsent => Unreachable(unsent.InnerException),
        RequestFailedException refused => Refused(refused, FindSkew(refused, now)),
        OperationCanceledException => new(RegionFailure.TimedOut, "The account did not respond within the network timeout."),
        AuthenticationFailedException => new(RegionFailure.Denied, "No Entra ID token could be obtained for the account.", failure),
        HttpRequestException or SocketException or IOException => Unreachable(failure),
        ObjectDisposedException => new(RegionFailure.Unreachable, "The store was closed."),
        AggregateException { InnerExceptions: [.., IOException last] } =>
            new(RegionFailure.Unreachable, "The account's response broke off repeatedly.", last) { IsBrokenRead = true },
        AggregateException { InnerExceptions: [.., var last] } => From(last, now),
        _ => Foreign(),
    };

    /// <summary>The failure for a response that cannot have come from Azure.</summary>
    public static RegionUnavailableException Foreign(string? detail = null) => new(
        RegionFailure.Unreachable, $"{$"The response is not from a blob service. {detail}".TrimEnd()} Check the address and any proxy on the way.")
    { IsResponse = true };

    private static RegionUnavailableException Unreachable(Exception? cause) =>
        new(RegionFailure.Unreachable, "The account cannot be reached.", cause);

    private static RegionUnavailableException Refused(RequestFailedException failure, string? skew) =>
        new(ReasonOf(failure), $"The account returned {failure.Status}{Named(failure.ErrorCode)}. {skew}".TrimEnd())
        {
            RetryAfter = PauseOf(failure.GetRawResponse()),
            IsClockSkew = skew is not null,
            IsResponse = true,
        };

    private static string? FindSkew(RequestFailedException failure, DateTimeOffset now) =>
        failure.Status == 403 && failure.GetRawResponse() is { } answer && answer.Headers.TryGetValue("Date", out var text)
        && DateTimeOffset.TryParseExact(text, "R", CultureInfo.InvariantCulture, DateTimeStyles.None, out var theirs)
        && (now - theirs).Duration() >= AzureLimits.ClockSkew
            ? ClockSkew.Describe(now - theirs, "account")
            : null;

    // An overloaded partition returns 500 as well as 503, so both ask for a pause (Microsoft, "Scalability and performance targets for Blob storage").
    private static TimeSpan? PauseOf(Response? answer) =>
        answer is not null && answer.Headers.TryGetValue("Retry-After", out var text)
        && int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var seconds)
            ? TimeSpan.FromSeconds(seconds)
            : answer?.Status == 500 ? TimeSpan.Zero : null;

    /// <summary>Formats an error code. Anything but a single word is omitted, because it is not Azure's and could contain any data.</summary>
    private static string Named(string? code) =>
        code is { Length: > 0 and <= 64 } && code.All(char.IsAsciiLetterOrDigit) ? " " + code : "";

    private static RegionFailure ReasonOf(RequestFailedException failure)
    {
        var code = failure.ErrorCode ?? "";
        if (code == BlobErrorCode.ContainerNotFound || code == BlobErrorCode.ContainerBeingDeleted)
            return RegionFailure.Missing;
        if (failure.Status == 409 && (code == BlobErrorCode.BlobArchived || code == BlobErrorCode.BlobBeingRehydrated))
            return RegionFailure.Archived;
        if (failure.Status is 409 or 412 && code.StartsWith("Lease", StringComparison.Ordinal))
            return RegionFailure.Locked;
        if (failure.Status is 401 or 403 || code == BlobErrorCode.ContainerDisabled || IsImmutable(code))
            return RegionFailure.Denied;
        return TransientStatus.ReasonOf(failure.Status, code);
    }

    /// <summary>Whether an error code means that an immutability policy or legal hold protects the blob.</summary>
    public static bool IsImmutable(string? code) => code == BlobErrorCode.BlobImmutableDueToPolicy || code == ImmutableDueToLegalHold;
}

using System.Text.RegularExpressions;
using MailKit.Net.Smtp;
using OrleansPim.Contracts.Mail;

namespace OrleansPim.Outbound.Mail;

/// <summary>Classifies a mail server's refusal: whether it concerns the recipient, the mail or the whole service. Pure.</summary>
internal static partial class RelayResponses
{
    /// <summary>Only an enhanced status (RFC 3463) that blames the recipient or the size is final at once. An operator may correct any other failure.</summary>
    public static RelayResponse Of(MailException failure)
    {
        if (failure.IsRecipientUnsupported)
            return RelayResponse.RecipientRefused;
        if (failure.IsInDoubt)
            return RelayResponse.InDoubt;
        if ((failure.InnerException as SmtpCommandException ?? failure.InnerException?.InnerException as SmtpCommandException) is not { } refusal)
            return RelayResponse.Unusable;

        // Addresses are removed before the text is searched for keywords: it may quote the recipient, whose address a subscriber has chosen.
        var (code, status, words) = ((int)refusal.StatusCode, EnhancedStatus().Match(refusal.Message).Value, Address().Replace(refusal.Message, string.Empty));
        if (code >= 500 && status is "5.2.3" or "5.3.4")
            return RelayResponse.RecipientRefused;
        if (refusal.ErrorCode is not (SmtpErrorCode.RecipientNotAccepted or SmtpErrorCode.MessageNotAccepted))
            return code < 500 || IsThrottling(status, words) ? RelayResponse.Throttled : RelayResponse.Unusable;
        if (code == 421)
            return RelayResponse.Throttled;

        // Servers may report a refused login or sender only after the recipient or the content (RFC 4954 section 6).
        // Microsoft 365 refuses a sender with 5.2.252 or 5.7.60.
        if (code is >= 530 and <= 538 || status is "4.1.8" or "5.1.7" or "5.1.8" or "5.2.252" or "5.7.8" or "5.7.57" or "5.7.60" || Sender().IsMatch(words))
            return RelayResponse.Unusable;
        if (status is ['4' or '5', '.', .. "1.1" or "1.2" or "1.3" or "1.6" or "1.10" or "2.1"] or "4.2.0" or "4.2.2")
            return code < 500 ? RelayResponse.RecipientDeferred : RelayResponse.RecipientRefused;
        if (IsThrottling(status, words) || (code is 432 or 454 && refusal.ErrorCode == SmtpErrorCode.MessageNotAccepted))
            return RelayResponse.Throttled;
        return code < 500 ? RelayResponse.Deferred : RelayResponse.Rejected;
    }

    /// <summary>Whether a refusal says that the service sends too much, whichever command it answers.</summary>
    public static bool NamesLimit(SmtpCommandException refusal) =>
        IsThrottling(EnhancedStatus().Match(refusal.Message).Value, Address().Replace(refusal.Message, string.Empty));

    // Gmail reports the account's daily limit with 5.4.5. Amazon SES sends no enhanced status.
    private static bool IsThrottling(string status, string words) => status is "4.4.5" or "5.4.5" || Throttling().IsMatch(words);

    [GeneratedRegex(@"^[45]\.[0-9]{1,3}\.[0-9]{1,3}\b")]
    private static partial Regex EnhancedStatus();

    [GeneratedRegex(@"<[^<>]*>|[^\s@]*@\S*")]
    private static partial Regex Address();

    [GeneratedRegex("sender (address )?(rejected|refused)", RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex Sender();

    [GeneratedRegex(
        "throttl|rate.?limit|sending (rate|limit|quota)|SubmissionQuota|too (many|much) (mail|messages|recipients|connections)",
        RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex Throttling();
}

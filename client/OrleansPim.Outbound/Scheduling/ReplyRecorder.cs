using OrleansPim.Contracts.Scheduling;
using OrleansPim.Formats.Scheduling;

namespace OrleansPim.Outbound.Scheduling;

/// <summary>Gives the mails of one batch to their organizers, and decides what becomes of each. It never sends mail.</summary>
internal sealed class ReplyRecorder(PimClient client, TimeProvider time)
{
    /// <summary>The longest wait for one mail's organizer.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(15);

    // The digests of organizers whose call failed in this batch. Further mails for them would only wait for the same timeout.
    private readonly HashSet<int> _unavailable = [];

    /// <param name="mail">The mail.</param>
    /// <param name="age">How long ago the mail was first listed.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    public async Task<ReplyResult> RecordAsync(ReplyMail mail, TimeSpan age, CancellationToken cancellationToken)
    {
        if (mail is { Response: null, Words: null } or { IsAutomatic: true, Tokens.Count: 0 })
            return ReplyResult.Automatic;
        var (result, reply) = (mail.Tokens.Count == 0 ? ReplyResult.Kept : ReplyResult.Forged, ItipMessage.TryDescribe(mail.Response?.Reply));

        // Of several tokens, those of the reply's own event are tried first, then any (null). A plain mail goes to every organizer that it addresses.
        string?[] events = reply is not null && mail.Tokens.Count > 1 ? [reply.Uid, null] : [null];
        foreach (var (uid, token) in events.SelectMany(uid => mail.Tokens.Select(token => (uid, token))))
        {
            var next = await TryAsync(mail, token, uid, age, cancellationToken);
            if (next is not ReplyResult.Forged && !(next is ReplyResult.Told or ReplyResult.Kept && mail.Response is null))
                return Complete(next);
            result = next == ReplyResult.Forged || result == ReplyResult.Kept ? result : next;
        }

        return mail is { IsAutomatic: true, Response: null } && result != ReplyResult.Told ? ReplyResult.Automatic : Complete(result);

        // A person's mail is kept if the organizer's notice has only a part of it.
        ReplyResult Complete(ReplyResult done) =>
            done is ReplyResult.Recorded or ReplyResult.Told && mail is { IsAutomatic: false, Words.IsShortened: true } ? ReplyResult.Kept : done;
    }

    private async Task<ReplyResult> TryAsync(ReplyMail mail, GuestToken token, string? uid, TimeSpan age, CancellationToken cancellationToken)
    {
        if (_unavailable.Contains(token.OrganizerDigest))
            return ReplyResult.Postponed;
        using var deadline = new CancellationTokenSource(Timeout, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, deadline.Token);
        try
        {
            if (await client.FindInvitationAsync(token, age, either.Token) is not { } found)
                return ReplyResult.Forged;
            if (uid is not null && ItipMessage.TryDescribe(found.Invitation.Message)?.Uid != uid)
                return ReplyResult.Forged;
            var response = (mail.Response ?? new GuestResponse()) with { Mail = mail.Words };
            return await client.Operator.Scheduling(found.Organizer).RespondAsync(mail.RequestIdFor(token), token, response, either.Token) switch
            {
                GuestResponseOutcome.Recorded => response.IsBounce ? ReplyResult.Bounced : ReplyResult.Recorded,
                GuestResponseOutcome.Told => ReplyResult.Told,
                GuestResponseOutcome.Outdated or GuestResponseOutcome.EventGone when response.IsBounce => ReplyResult.Outdated,
                GuestResponseOutcome.UnknownToken => ReplyResult.Forged,
                GuestResponseOutcome.Limited => ReplyResult.Postponed,

                // The mail is kept, because no notice has its text: there are no notices until the upgrade is finalized.
                _ => ReplyResult.Kept,
            };
        }
        catch (Exception exception) when (exception is PimException or OperationCanceledException && !cancellationToken.IsCancellationRequested)
        {
            _unavailable.Add(token.OrganizerDigest);
            return ReplyResult.Postponed;
        }
    }
}

/// <summary>What became of a mail in the reply mailbox. It is deleted unless it is kept, postponed, or a forged calendar reply.</summary>
internal enum ReplyResult
{
    Recorded,
    Bounced,

    /// <summary>The mail changes no event, and the organizer has a notice with its text.</summary>
    Told,

    /// <summary>A bounce for a guest who has replied.</summary>
    Outdated,

    /// <summary>No subscriber issued the token. A calendar reply is kept, because a restore may bring its organizer back.</summary>
    Forged,
    Automatic,

    /// <summary>The organizer does not have all of the mail, and a person may have written it. It moves to <see cref="ReplyMailbox.KeptFolder"/>.</summary>
    Kept,

    /// <summary>The mail stays in the inbox for another attempt.</summary>
    Postponed,

    /// <summary>A kept mail was deleted because of its age, or because the folder is full.</summary>
    Expired,

    /// <summary>A mail to a subscriber's secret address has reached that subscriber.</summary>
    Forwarded,

    /// <summary>A provider reports that a recipient has marked a mail as spam. The report is kept.</summary>
    Complained,

    /// <summary>The mail was in the junk folder, and has no token.</summary>
    Spam,
}

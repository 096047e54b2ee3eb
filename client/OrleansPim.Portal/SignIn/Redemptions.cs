using OrleansPim.Outbound.Mail;
using OrleansPim.Portal.Frame;

namespace OrleansPim.Portal.SignIn;

/// <summary>Exchanges a one-time link or a recovery code for a password. Thread-safe.</summary>
internal sealed class Redemptions(PimClient client, Sessions sessions, AccountMail mail)
{
    /// <summary>Uses the secret, and notifies the account's address of a new account password.</summary>
    public async Task<AddDeviceResult> RedeemAsync(Guest guest, SubscriberId id, string secret)
    {
        // An aborted request must not replace the password without the notice.
        var result = await client.Operator.Subscriber(id).Access.RedeemAsync(secret, guest.Request, CancellationToken.None);
        await mail.NotifyAsync(id, result.NoticeEmail, guest.Words["message.password"], guest.Words["message.password.text", id]);
        return result;
    }

    /// <summary>Signs the browser in with a new password, and shows it with the other credentials that still own the account.</summary>
    /// <returns><see langword="null"/> if the password has ended since.</returns>
    public async Task<IResult?> ShowAsync(Guest guest, SubscriberId id, DeviceCredential credential) =>
        await sessions.BeginAsync(guest, id, credential.Password) is { } visit
            ? visit.Show<NewPasswordPage>(new NewPassword(credential.Password, (await visit.Subscriber.Access.GetAsync(guest.Cancellation)).RecoveryCodes))
            : null;
}

/// <summary>A new password, shown once.</summary>
/// <param name="Password">The password.</param>
/// <param name="RecoveryCodes">The number of recovery codes that still work.</param>
internal sealed record NewPassword(string Password, int RecoveryCodes);

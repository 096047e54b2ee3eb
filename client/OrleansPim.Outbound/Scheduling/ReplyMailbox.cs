using System.Net.Security;
using System.Security.Cryptography.X509Certificates;
using MailKit;
using MailKit.Net.Imap;
using MailKit.Search;
using MailKit.Security;
using OrleansPim.Gateway.Mail;

namespace OrleansPim.Gateway.Scheduling;

/// <summary>One IMAP connection to the reply mailbox. Not thread-safe.</summary>
internal sealed class ReplyMailbox(SchedulingOptions options) : IDisposable
{
    /// <summary>The folder for mail that is neither recorded nor discarded, such as a person's answer in words.</summary>
    public const string KeptFolder = "Unprocessed";

    /// <summary>The longest mail that is read, in bytes. It has room for the longest reply twice, in base64.</summary>
    public const int MaximumLength = 4 * 1024 * 1024;

    /// <summary>The most mails in <see cref="KeptFolder"/>.</summary>
    public const int MaximumKept = 5_000;

    /// <summary>How long after its arrival a mail stays in <see cref="KeptFolder"/>.</summary>
    public static readonly TimeSpan KeptPeriod = TimeSpan.FromDays(30);

    private const int TimeoutMilliseconds = 30_000;

    private readonly Client _client = new(options.ReadAuthorities()) { Timeout = TimeoutMilliseconds };

    private IMailFolder Inbox => _client.Inbox!;

    /// <summary>Connects, and lists the inbox, oldest first. An id includes the folder's UIDVALIDITY.</summary>
    public async Task<IEnumerable<(uint Validity, uint Id)>> OpenAsync(CancellationToken cancellationToken)
    {
        var server = new Uri(options.ReplyServer!);
        var security = server.Scheme == "imaps" ? SecureSocketOptions.SslOnConnect
            : options.ReplyPlainText ? SecureSocketOptions.None : SecureSocketOptions.StartTls;
        await _client.ConnectAsync(server.IdnHost, Math.Max(server.Port, 0), security, cancellationToken);
        await _client.AuthenticateAsync(options.ReplyUser!, options.ReplyPassword!, cancellationToken);
        await Inbox.OpenAsync(FolderAccess.ReadWrite, cancellationToken);
        var validity = Inbox.UidValidity;
        return (await Inbox.SearchAsync(SearchQuery.All, cancellationToken)).Select(uid => (validity, uid.Id));
    }

    /// <returns><see langword="null"/> if the mail is gone.</returns>
    public async Task<IMessageSummary?> DescribeAsync(UniqueId uid, CancellationToken cancellationToken) =>
        (await Inbox.FetchAsync([uid], MessageSummaryItems.UniqueId | MessageSummaryItems.Size | MessageSummaryItems.InternalDate, cancellationToken))
            .FirstOrDefault(summary => summary.UniqueId.Id == uid.Id);

    /// <returns><see langword="null"/> if the mail is too long or too complex, or is no MIME message.</returns>
    public async Task<ReplyMail?> TryReadAsync(IMessageSummary summary, CancellationToken cancellationToken)
    {
        if (summary.Size > MaximumLength)
            return null;
        await using var stream = await Inbox.GetStreamAsync(summary.UniqueId, 0, MaximumLength + 1, cancellationToken);
        using var raw = new MemoryStream();
        await stream.CopyToAsync(raw, cancellationToken);
        return raw.Length > MaximumLength ? null : ReplyMail.TryRead(raw.ToArray());
    }

    public Task DeleteAsync(UniqueId uid, CancellationToken cancellationToken) => DeleteAsync(Inbox, [uid], cancellationToken);

    /// <summary>Moves a mail to <see cref="KeptFolder"/>.</summary>
    public async Task KeepAsync(UniqueId uid, CancellationToken cancellationToken)
    {
        var folder = await FindKeptAsync(cancellationToken) ?? await FindRoot().CreateAsync(KeptFolder, isMessageFolder: true, cancellationToken);
        await Inbox.MoveToAsync(uid, folder!, cancellationToken);
    }

    /// <summary>Deletes the kept mails that are too old or too many. The inbox is closed afterwards.</summary>
    /// <returns>The number of deleted mails.</returns>
    public async Task<int> PruneAsync(DateTimeOffset now, CancellationToken cancellationToken)
    {
        if (await FindKeptAsync(cancellationToken) is not { } folder)
            return 0;
        await folder.OpenAsync(FolderAccess.ReadWrite, cancellationToken);
        var old = await folder.SearchAsync(SearchQuery.DeliveredBefore((now - KeptPeriod).UtcDateTime), cancellationToken);
        var surplus = folder.Count > MaximumKept ? (await folder.SearchAsync(SearchQuery.All, cancellationToken)).SkipLast(MaximumKept) : [];
        var doomed = old.Union(surplus).Take(MaximumKept).ToList();
        if (doomed.Count > 0)
            await DeleteAsync(folder, doomed, cancellationToken);
        return doomed.Count;
    }

    public Task CloseAsync(CancellationToken cancellationToken) => _client.DisconnectAsync(quit: true, cancellationToken);

    public void Dispose() => _client.Dispose();

    private static async Task DeleteAsync(IMailFolder folder, IList<UniqueId> uids, CancellationToken cancellationToken)
    {
        await folder.AddFlagsAsync(uids, MessageFlags.Deleted, silent: true, cancellationToken);
        await folder.ExpungeAsync(uids, cancellationToken);
    }

    private IMailFolder FindRoot() => _client.PersonalNamespaces.Count > 0 ? _client.GetFolder(_client.PersonalNamespaces[0]) : Inbox;

    private async Task<IMailFolder?> FindKeptAsync(CancellationToken cancellationToken) =>
        (await FindRoot().GetSubfoldersAsync(subscribedOnly: false, cancellationToken)).FirstOrDefault(folder => folder.Name == KeptFolder);

    private sealed class Client(X509Certificate2Collection authorities) : ImapClient
    {
        protected override SslClientAuthenticationOptions GetSslClientAuthenticationOptions(
            string host, RemoteCertificateValidationCallback remoteCertificateValidationCallback) =>
            RelayClient.Trusting(authorities, base.GetSslClientAuthenticationOptions(host, remoteCertificateValidationCallback));
    }
}

using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using MailKit;
using MailKit.Net.Imap;
using MailKit.Search;
using MailKit.Security;
using OrleansPim.Outbound.Mail;

namespace OrleansPim.Outbound.Scheduling;

/// <summary>One IMAP connection to the reply mailbox. Not thread-safe.</summary>
internal sealed class ReplyMailbox(SchedulingOptions options, MailLogin login) : IDisposable
{
    /// <summary>The folder for mail that is neither recorded nor discarded, such as a person's answer in words.</summary>
    public const string KeptFolder = "Unprocessed";

    /// <summary>The longest mail that is read whole, in bytes. It has room for the longest reply twice, in base64.</summary>
    public const int MaximumLength = 4 * 1024 * 1024;

    /// <summary>The most mails in <see cref="KeptFolder"/>.</summary>
    public const int MaximumKept = 5_000;

    /// <summary>How long after its arrival a mail stays in <see cref="KeptFolder"/>.</summary>
    public static readonly TimeSpan KeptPeriod = TimeSpan.FromDays(30);

    private const int TimeoutMilliseconds = 30_000;

    /// <summary>For servers that mark no folder as junk (RFC 6154).</summary>
    private static readonly string[] JunkNames = ["Junk", "Spam", "Junk Email", "Junk E-mail", "Bulk Mail"];

    private readonly Client _client = new(options.ReadAuthorities()) { Timeout = TimeoutMilliseconds };
    private IList<IMailFolder> _folders = [];
    private IMailFolder? _open;

    private IMailFolder Open => _open!;

    // Gmail deletes a mail only if it is expunged from the trash; elsewhere it archives it. Null for other servers.
    private IMailFolder? GmailTrash => _client.Capabilities.Contains(ImapCapability.GMailExt1)
        ? _folders.FirstOrDefault(folder => folder.Attributes.HasFlag(FolderAttributes.Trash))
        : null;

    /// <summary>Describes a failure of the connection or the server; <see langword="null"/> for any other exception.</summary>
    public string? Explain(Exception exception) => exception switch
    {
        AuthenticationException => $"The IMAP server refused the login: {login.Advice}.",
        SslHandshakeException => $"TLS with the IMAP server failed. For a private CA, set {SchedulingOptions.Section}:ReplyAuthorityPath.",
        OperationCanceledException or TimeoutException => "The IMAP server did not respond in time.",
        IOException or SocketException or ProtocolException or CommandException or NotSupportedException or ServiceNotConnectedException
            or FolderNotFoundException => $"The IMAP server cannot be used: {exception.Message.ReplaceLineEndings(" ")}",
        _ => null,
    };

    public async Task ConnectAsync(CancellationToken cancellationToken)
    {
        var server = new Uri(options.ReplyServer!);
        var security = server.Scheme == "imaps" ? SecureSocketOptions.SslOnConnect
            : options.ReplyPlainText ? SecureSocketOptions.None : SecureSocketOptions.StartTls;
        await _client.ConnectAsync(server.IdnHost, Math.Max(server.Port, 0), security, cancellationToken);
        await login.SignInAsync(_client, cancellationToken);
    }

    /// <summary>Finds the folders in which mail arrives: the inbox, then the junk folders. A mail with a valid token counts even as junk.</summary>
    public async Task<IReadOnlyList<IMailFolder>> FindSourcesAsync(CancellationToken cancellationToken)
    {
        _folders = _client.PersonalNamespaces.Count > 0
            ? await _client.GetFoldersAsync(_client.PersonalNamespaces[0], StatusItems.None, subscribedOnly: false, cancellationToken)
            : [];
        var junk = _folders.Where(folder => (folder.Attributes & (FolderAttributes.NoSelect | FolderAttributes.NonExistent)) == 0
            && (folder.Attributes.HasFlag(FolderAttributes.Junk) || JunkNames.Contains(folder.Name, StringComparer.OrdinalIgnoreCase)));
        return [_client.Inbox!, .. junk];
    }

    /// <summary>Lists a folder, oldest first. The calls for single mails then refer to this folder.</summary>
    public async Task<IEnumerable<MailId>> OpenAsync(IMailFolder folder, CancellationToken cancellationToken)
    {
        // A server reports new mail in an open folder only when it is asked.
        if (folder.IsOpen)
            await _client.NoOpAsync(cancellationToken);
        await (_open = folder).OpenAsync(FolderAccess.ReadWrite, cancellationToken);
        var validity = folder.UidValidity;
        return (await folder.SearchAsync(SearchQuery.All, cancellationToken)).Select(uid => new MailId(folder.FullName, validity, uid.Id));
    }

    /// <returns><see langword="null"/> if the mail is gone.</returns>
    public async Task<IMessageSummary?> DescribeAsync(MailId id, CancellationToken cancellationToken) =>
        (await Open.FetchAsync([id.Uid], MessageSummaryItems.UniqueId | MessageSummaryItems.Size | MessageSummaryItems.InternalDate, cancellationToken))
            .FirstOrDefault(summary => summary.UniqueId.Id == id.Number);

    /// <summary>Reads a mail, and cuts it if it has more than <paramref name="length"/> bytes.</summary>
    public async Task<MailboxMail> ReadAsync(MailId id, int length, CancellationToken cancellationToken)
    {
        await using var stream = await Open.GetStreamAsync(id.Uid, 0, length + 1, cancellationToken);
        using var raw = new MemoryStream();
        await stream.CopyToAsync(raw, cancellationToken);
        return MailboxMail.Of(raw.ToArray(), isComplete: raw.Length <= length) with { IsJunk = Open != _client.Inbox };
    }

    public Task DeleteAsync(MailId id, CancellationToken cancellationToken) => DeleteAsync(Open, [id.Uid], cancellationToken);

    /// <summary>Moves a mail to <see cref="KeptFolder"/>.</summary>
    public async Task KeepAsync(MailId id, CancellationToken cancellationToken)
    {
        var folder = await FindKeptAsync(cancellationToken) ?? await FindRoot().CreateAsync(KeptFolder, isMessageFolder: true, cancellationToken);
        await Open.MoveToAsync(id.Uid, folder!, cancellationToken);
    }

    /// <summary>Deletes the kept mails that are too old or too many, and empties Gmail's trash. No folder is open afterwards.</summary>
    /// <returns>The number of deleted kept mails.</returns>
    public async Task<int> PruneAsync(DateTimeOffset now, CancellationToken cancellationToken)
    {
        List<UniqueId> doomed = [];
        if (await FindKeptAsync(cancellationToken) is { } folder)
        {
            await folder.OpenAsync(FolderAccess.ReadWrite, cancellationToken);
            var old = await folder.SearchAsync(SearchQuery.DeliveredBefore((now - KeptPeriod).UtcDateTime), cancellationToken);
            var surplus = folder.Count > MaximumKept ? (await folder.SearchAsync(SearchQuery.All, cancellationToken)).SkipLast(MaximumKept) : [];
            doomed.AddRange(old.Union(surplus).Take(MaximumKept));
            await DeleteAsync(folder, doomed, cancellationToken);
        }

        if (GmailTrash is { } trash)
        {
            await trash.OpenAsync(FolderAccess.ReadWrite, cancellationToken);
            await DeleteAsync(trash, await trash.SearchAsync(SearchQuery.All, cancellationToken), cancellationToken);
        }

        return doomed.Count;
    }

    public Task CloseAsync(CancellationToken cancellationToken) => _client.DisconnectAsync(quit: true, cancellationToken);

    public void Dispose() => _client.Dispose();

    private async Task DeleteAsync(IMailFolder folder, IList<UniqueId> uids, CancellationToken cancellationToken)
    {
        if (uids.Count == 0)
            return;
        if (GmailTrash is { } trash && trash != folder)
        {
            await folder.MoveToAsync(uids, trash, cancellationToken);
            return;
        }

        await folder.AddFlagsAsync(uids, MessageFlags.Deleted, silent: true, cancellationToken);
        await folder.ExpungeAsync(uids, cancellationToken);
    }

    private IMailFolder FindRoot() => _client.PersonalNamespaces.Count > 0 ? _client.GetFolder(_client.PersonalNamespaces[0]) : _client.Inbox!;

    private async Task<IMailFolder?> FindKeptAsync(CancellationToken cancellationToken) =>
        (await FindRoot().GetSubfoldersAsync(subscribedOnly: false, cancellationToken)).FirstOrDefault(folder => folder.Name == KeptFolder);

    private sealed class Client(X509Certificate2Collection authorities) : ImapClient
    {
        protected override SslClientAuthenticationOptions GetSslClientAuthenticationOptions(
            string host, RemoteCertificateValidationCallback remoteCertificateValidationCallback) =>
            RelayClient.Trusting(authorities, base.GetSslClientAuthenticationOptions(host, remoteCertificateValidationCallback));
    }
}

/// <summary>Names a mail for good: by its folder, the folder's UIDVALIDITY, and its UID.</summary>
internal readonly record struct MailId(string Folder, uint Validity, uint Number)
{
    public UniqueId Uid => new(Number);
}

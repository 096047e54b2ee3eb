using System.Diagnostics;
using System.Net.Sockets;
using MailKit;
using MailKit.Net.Imap;
using MailKit.Security;
using MimeKit;
using OrleansPim.Clustering.Hosting;
using OrleansPim.TestKit;
using OrleansPim.TestKit.Network;
using OrleansPim.TestKit.Programs;

namespace OrleansPim.Tests.Silo.Subscribers.Scheduling;

/// <summary>Debian's Dovecot on loopback, with STARTTLS under a private CA, and with its configuration and mail in a temporary folder.</summary>
internal sealed class DovecotProcess : IAsyncDisposable
{
    public const string User = "replies", Password = "password-of-the-tests";

    private const string Program = "/usr/sbin/dovecot";

    private readonly string _folder = Directory.CreateTempSubdirectory("pim-imap-").FullName;
    private readonly TestAuthority _authority = new();
    private readonly int _port = FreePort.Take();
    private Process? _process;

    public string Server => $"imap://127.0.0.1:{_port}";

    public string AuthorityPath => _authority.RootPath;

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    private string LogPath => Path.Combine(_folder, "log");

    /// <summary>Starts the server; skips the test on a machine without it.</summary>
    public async Task StartAsync()
    {
        Assert.SkipUnless(File.Exists("/usr/lib/dovecot/imap"), "Dovecot is not installed (Debian package dovecot-imapd).");
        var configuration = Path.Combine(_folder, "dovecot.conf");
        await File.WriteAllTextAsync(configuration, await DescribeAsync(), Stop);
        await File.WriteAllTextAsync(LogPath, string.Empty, Stop);

        // As root, Dovecot runs its parts under other users.
        Directory.CreateDirectory(Path.Combine(_folder, "mail"));
        Assert.Equal(0, ShortProgram.Run("chmod", "a+rx", _folder) + ShortProgram.Run("chmod", "a+rwx", Path.Combine(_folder, "mail")));
        _process = Process.Start(new ProcessStartInfo(Program, ["-F", "-c", configuration]) { RedirectStandardOutput = true, RedirectStandardError = true })!;
        await Eventually.HoldsAsync("Dovecot accepts a login", async () =>
        {
            Assert.False(_process.HasExited, _process.HasExited ? await _process.StandardError.ReadToEndAsync(Stop) : null);
            try
            {
                using var client = await ConnectAsync();
                return true;
            }
            catch (SocketException)
            {
                return false;
            }
        }, () => File.ReadAllText(LogPath));
    }

    /// <summary>Puts a mail into the inbox.</summary>
    public async Task DeliverAsync(byte[] raw, DateTimeOffset? arrivedAt = null)
    {
        using var client = await ConnectAsync();
        using var message = await MimeMessage.LoadAsync(new MemoryStream(raw), Stop);
        await client.Inbox!.AppendAsync(new AppendRequest(message) { InternalDate = arrivedAt }, Stop);
    }

    /// <summary>The number of mails in a folder.</summary>
    public async Task<int> CountAsync(string name = "INBOX")
    {
        using var client = await ConnectAsync();
        var folders = await client.GetFoldersAsync(client.PersonalNamespaces[0], StatusItems.Count, cancellationToken: Stop);
        return folders.FirstOrDefault(folder => folder.Name == name)?.Count ?? 0;
    }

    public async ValueTask DisposeAsync()
    {
        if (_process is { HasExited: false })
        {
            _process.Kill(entireProcessTree: true);
            await _process.WaitForExitAsync(CancellationToken.None);
        }

        _process?.Dispose();
        _authority.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    private async Task<ImapClient> ConnectAsync()
    {
        var client = new ImapClient();
        try
        {
            await client.ConnectAsync("127.0.0.1", _port, SecureSocketOptions.None, Stop);
            await client.AuthenticateAsync(User, Password, Stop);
            return client;
        }
        catch
        {
            client.Dispose();
            throw;
        }
    }

    private async Task<string> DescribeAsync()
    {
        var (own, group) = (Environment.UserName, (await ShortProgram.RunAsync("id", ["-gn"], Stop)).Output.Trim());
        var users = Environment.IsPrivilegedProcess ? string.Empty
            : $"default_internal_user = {own}\ndefault_internal_group = {group}\ndefault_login_user = {own}";
        var certificate = _authority.Issue("imap");
        return $$"""
            base_dir = {{_folder}}/run
            state_dir = {{_folder}}/state
            log_path = {{LogPath}}
            {{users}}
            protocols = imap
            listen = 127.0.0.1
            ssl_cert = <{{certificate}}
            ssl_key = <{{Path.ChangeExtension(certificate, "key")}}
            mail_location = maildir:{{_folder}}/mail/%n
            mail_max_userip_connections = 100
            first_valid_uid = 1
            auth_failure_delay = 0
            passdb {
              driver = static
              args = password={{Password}}
            }
            userdb {
              driver = static
              args = {{(Environment.IsPrivilegedProcess ? "uid=nobody gid=nogroup" : $"uid={own} gid={group}")}}
            }
            service anvil {
              chroot =
            }
            service imap-login {
              chroot =
              inet_listener imap {
                port = {{_port}}
              }
              inet_listener imaps {
                port = 0
              }
            }

            """;
    }
}

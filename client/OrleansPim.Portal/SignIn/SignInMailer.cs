using System.Net;
using System.Threading.Channels;
using NodaTime;
using OrleansPim.Gateway.Limits;
using OrleansPim.Pages;
using OrleansPim.Portal.Frame;
using OrleansPim.Portal.Messages;

namespace OrleansPim.Portal.SignIn;

/// <summary>Handles requests for sign-in links in the background, so that neither a response nor its timing reveals whether an account exists.</summary>
/// <remarks>This class limits the requests of each client. The subscriber's grain limits the links of each account, across all gateways. Thread-safe.</remarks>
internal sealed partial class SignInMailer(PimClient client, LinkMail mail, PageSupplies supplies, ILogger<SignInMailer> logger) : BackgroundService
{
    /// <summary>The most requests of one client within a <see cref="Window"/>.</summary>
    public const int MaximumRequests = 10;

    public static readonly TimeSpan Window = TimeSpan.FromMinutes(10);

    private const int MaximumClients = 16_384, Capacity = 1_000, AtOnce = 8;

    private readonly Channel<(SubscriberId Id, Language Language)> _requests = Channel.CreateBounded<(SubscriberId, Language)>(Capacity);
    private readonly KeyedCounter<ClientAddress> _counts = new(Window, MaximumClients, supplies.Time);
    private int _pending;

    /// <summary>The number of accepted requests that have not been handled yet.</summary>
    public int Pending => Volatile.Read(ref _pending);

    /// <summary>Accepts a request without looking the account up.</summary>
    /// <returns><see langword="false"/> if the client, or all clients together, have asked too often.</returns>
    public bool TryAccept(IPAddress? address, string user, Language language)
    {
        if (!_counts.TryTake(new ClientAddress(address), MaximumRequests))
            return false;
        if (!SubscriberId.TryParse(user, out var id))
            return true;
        Interlocked.Increment(ref _pending);
        if (_requests.Writer.TryWrite((id, language)))
            return true;
        Interlocked.Decrement(ref _pending);
        return false;
    }

    protected override Task ExecuteAsync(CancellationToken stoppingToken) => Parallel.ForEachAsync(
        _requests.Reader.ReadAllAsync(stoppingToken), new ParallelOptions { MaxDegreeOfParallelism = AtOnce, CancellationToken = stoppingToken }, HandleAsync);

    private async ValueTask HandleAsync((SubscriberId Id, Language Language) request, CancellationToken cancellationToken)
    {
        try
        {
            var info = await client.Subscriber(request.Id).GetInfoAsync(ReadConsistency.Bounded, cancellationToken);
            if (info is not { SignIn.IsEmailConfirmed: true, Profile.Email: { } to })
                return;
            var words = supplies.Vocabulary.For(Language.Find(info.Profile.Language) ?? request.Language, DateTimeZone.Utc, supplies.Time.GetUtcNow());
            await mail.SendAsync(request.Id, LinkPurpose.SignIn, DeviceId.Administration, to, words, cancellationToken);
        }
        catch (InvalidException exception) when (exception.Reason == InvalidReason.UnknownSubscriber)
        {
            // A mistyped name is no failure of the service.
        }
        catch (Exception exception) when (!cancellationToken.IsCancellationRequested)
        {
            // The boundary of the host: no mail may stop the process.
            LogNotSent(exception.Message);
        }
        finally
        {
            Interlocked.Decrement(ref _pending);
        }
    }

    [LoggerMessage(4043, LogLevel.Warning, "A request for a sign-in link failed, and no mail was sent: {Reason}")]
    private partial void LogNotSent(string reason);
}

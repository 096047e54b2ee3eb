using System.Net;
using System.Threading.Channels;
using NodaTime;
using OrleansPim.Client.Checks;
using OrleansPim.Outbound.Limits;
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

    /// <summary>How long a request waits for the directory of addresses, which a silo may first have to build, and the pause between its attempts.</summary>
    private static readonly TimeSpan DirectoryTimeout = TimeSpan.FromMinutes(5), RetryDelay = TimeSpan.FromSeconds(5);

    // Two queues, so that requests which wait for the directory delay no request by user name.
    private readonly Channel<Request> _byName = Channel.CreateBounded<Request>(Capacity), _byAddress = Channel.CreateBounded<Request>(Capacity);
    private readonly KeyedCounter<ClientAddress> _counts = new(Window, MaximumClients, supplies.Time);
    private int _pending;

    /// <summary>The number of queued lookups that have not been handled yet.</summary>
    public int Pending => Volatile.Read(ref _pending);

    /// <summary>Accepts a request without looking the account up.</summary>
    /// <param name="address">The client's address.</param>
    /// <param name="user">A user name or an email address, in lower case. A user name may look like an address.</param>
    /// <param name="language">The language of the mail, unless the profile has one.</param>
    /// <returns><see langword="false"/> if the client, or all clients together, have asked too often.</returns>
    public bool TryAccept(IPAddress? address, string user, Language language)
    {
        RequestTrial.Exclude();
        var request = new Request(user, language, supplies.Time.GetTimestamp());
        var isAddress = user.Length <= SubscriberProfile.MaximumLength && user.Contains('@', StringComparison.Ordinal);
        return _counts.TryTake(new ClientAddress(address), MaximumRequests)
            && (!SubscriberId.TryParse(user, out _) || TryQueue(_byName, request))
            && (!isAddress || TryQueue(_byAddress, request));
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        // While one subscriber cannot be read, every unknown address waits for the directory. So the semaphore limits only the sending, not the lookup.
        using var senders = new SemaphoreSlim(AtOnce);
        await Task.WhenAll(
            ServeAsync(_byName, AtOnce, request => SendAsync(SubscriberId.Parse(request.User), onlyTo: null, request.Language, stoppingToken)),
            ServeAsync(_byAddress, Capacity, request => SendByAddressAsync(request, senders, stoppingToken)));

        Task ServeAsync(Channel<Request> queue, int atOnce, Func<Request, Task> handle) => Parallel.ForEachAsync(
            queue.Reader.ReadAllAsync(stoppingToken),
            new ParallelOptions { MaxDegreeOfParallelism = atOnce, CancellationToken = stoppingToken },
            async (request, token) =>
            {
                await LogFailureAsync(handle(request), token);
                Interlocked.Decrement(ref _pending);
            });
    }

    private bool TryQueue(Channel<Request> queue, Request request)
    {
        Interlocked.Increment(ref _pending);
        if (queue.Writer.TryWrite(request))
            return true;
        Interlocked.Decrement(ref _pending);
        return false;
    }

    // A family may share a mailbox. Each account gets its own mail, which names the account.
    private async Task SendByAddressAsync(Request request, SemaphoreSlim senders, CancellationToken cancellationToken)
    {
        foreach (var id in (await FindAsync(request, cancellationToken)).Where(id => id.Value != request.User))
        {
            await senders.WaitAsync(cancellationToken);
            try
            {
                await LogFailureAsync(SendAsync(id, request.User, request.Language, cancellationToken), cancellationToken);
            }
            finally
            {
                senders.Release();
            }
        }
    }

    private async Task<IReadOnlyList<SubscriberId>> FindAsync(Request request, CancellationToken cancellationToken)
    {
        while (true)
        {
            try
            {
                return await client.FindByEmailAsync(request.User, cancellationToken);
            }
            catch (UnavailableException) when (supplies.Time.GetElapsedTime(request.AcceptedAt) < DirectoryTimeout)
            {
                await Task.Delay(RetryDelay, supplies.Time, cancellationToken);
            }
        }
    }

    // The directory may be outdated, and so may this read. The grain issues the link only if the address is still the confirmed one.
    private async Task SendAsync(SubscriberId id, string? onlyTo, Language language, CancellationToken cancellationToken)
    {
        var subscriber = client.Operator.Subscriber(id);
        var info = await subscriber.GetInfoAsync(ReadConsistency.Bounded, cancellationToken);
        if (info is not { SignIn.IsEmailConfirmed: true, Profile.Email: { } to } || onlyTo?.Equals(to, StringComparison.OrdinalIgnoreCase) == false)
            return;
        var words = supplies.Vocabulary.For(Language.Find(info.Profile.Language) ?? language, DateTimeZone.Utc, supplies.Time.GetUtcNow());
        await mail.SendAsync(subscriber, LinkPurpose.SignIn, DeviceId.Administration, to, words, cancellationToken);
    }

    private async Task LogFailureAsync(Task work, CancellationToken cancellationToken)
    {
        try
        {
            await work;
        }
        catch (InvalidException exception) when (exception.Reason == InvalidReason.UnknownSubscriber)
        {
            // A mistyped name is no failure of the service.
        }
        catch (Exception exception) when (!cancellationToken.IsCancellationRequested)
        {
            // An exception that leaves a BackgroundService stops the host, which no mail may do.
            LogNotSent(exception.Message);
        }
    }

    [LoggerMessage(4043, LogLevel.Warning, "A request for a sign-in link failed, and no mail was sent: {Reason}")]
    private partial void LogNotSent(string reason);

    private sealed record Request(string User, Language Language, long AcceptedAt);
}

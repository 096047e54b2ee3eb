using System.ComponentModel.DataAnnotations;
using Microsoft.Extensions.Options;

namespace OrleansPim.Gateway;

/// <summary>Options for the gateway's listen address and limits.</summary>
public sealed class GatewayOptions
{
    /// <summary>
    /// Gets or sets the URL that the gateway listens on. The default is <c>http://127.0.0.1:8080</c>. Terminate TLS in a proxy or in Kestrel's own
    /// configuration.
    /// </summary>
    [Required, Url]
    public string Url { get; set; } = "http://127.0.0.1:8080";

    /// <summary>
    /// Gets or sets the key that signs sync tokens: at least 32 random bytes, in Base64. It must be the same on all gateways and across restarts.
    /// A token signed with a different key forces the device to do a full sync.
    /// </summary>
    [Required, Base64String, MinLength(44)]
    public string SyncTokenKey { get; set; } = string.Empty;

    /// <summary>
    /// Gets or sets a value indicating whether the deployment was recreated after all data and the <see cref="SyncTokenKey"/> were lost. A sync token that
    /// cannot be verified may then put its subscriber on hold. The default is <see langword="false"/>.
    /// </summary>
    public bool AfterTotalLoss { get; set; }

    /// <summary>Gets or sets the maximum size of a contact or calendar object, in bytes, from 16 KiB to 64 MiB. The default is 10 MiB.</summary>
    [Range(16 * 1024, 64 * 1024 * 1024)]
    public int MaximumItemLength { get; set; } = 10 * 1024 * 1024;

    /// <summary>
    /// Gets or sets the maximum size of a photo or video, in bytes, at least 1 MiB. An account's plan overrides it. The default, <see cref="int.MaxValue"/>,
    /// stands for the built-in limit of 4 GiB.
    /// </summary>
    /// <remarks>Silos refuse more than 1 GiB until the upgrade to version 0.6.0 is finalized.</remarks>
    [Range(1024 * 1024, int.MaxValue)]
    public int MaximumPhotoLength { get; set; } = int.MaxValue;

    /// <summary>Gets the maximum size of a photo or video unless a plan sets it, in bytes.</summary>
    internal long LargestFile => MaximumPhotoLength == int.MaxValue ? ContentReference.LargestFile : MaximumPhotoLength;

    /// <summary>
    /// Gets or sets the storage quota per subscriber, in bytes, from 1 MiB to 1 TiB. The default is 10 GiB. The quota is reported to clients on request
    /// and enforced with status 507 (RFC 4331).
    /// </summary>
    [Range(1024L * 1024, 1024L * 1024 * 1024 * 1024)]
    public long SubscriberQuota { get; set; } = 10L * 1024 * 1024 * 1024;

    /// <summary>
    /// Gets or sets the maximum number of open event streams at this gateway, from 0 to 1,000,000. The default is 10,000. Further streams get 429.
    /// </summary>
    [Range(0, 1_000_000)]
    public int MaximumEventStreams { get; set; } = 10_000;

    /// <summary>
    /// Gets or sets the maximum number of requests per hour of one device at this gateway, at least 100. Further requests get 429. The default is 500,000:
    /// five for each item in the first sync of a full account.
    /// </summary>
    [Range(100, int.MaxValue)]
    public int MaximumDeviceRequestsPerHour { get; set; } = 500_000;

    /// <summary>
    /// Gets or sets how long a verified password is cached, from 0 to 60 s. Only on a silo before 0.6.0 can a revoked password still read for that long.
    /// The default is 0: the grain checks the password of every request.
    /// </summary>
    [Range(typeof(TimeSpan), "00:00:00", "00:01:00")]
    public TimeSpan AuthenticationCacheDuration { get; set; } = TimeSpan.Zero;

    /// <summary>
    /// Gets or sets the memory budget for cached page lists, thumbnails and verified passwords, in bytes, up to 64 GiB. The default, 0, uses an eighth of
    /// the heap limit, at most 384 MiB.
    /// </summary>
    [Range(0L, 64L * 1024 * 1024 * 1024)]
    public long CacheBudgetBytes { get; set; }

    /// <summary>
    /// Gets or sets the number of failed sign-ins to one account from one IP address within <see cref="DenialWindow"/> after which that pair is
    /// throttled, from 1 to 10,000. The default is 20.
    /// </summary>
    [Range(1, 10_000)]
    public int MaximumDenialsPerAccount { get; set; } = 20;

    /// <summary>
    /// Gets or sets the number of failed sign-ins from one IP address, across all accounts, after which the address is throttled, from 1 to 1,000,000.
    /// The default is 500, because a whole office can share one address.
    /// </summary>
    [Range(1, 1_000_000)]
    public int MaximumDenialsPerAddress { get; set; } = 500;

    /// <summary>Gets or sets how long failed sign-ins are counted, and therefore how long throttling lasts, from 1 s to 1 h. The default is 1 min.</summary>
    [Range(typeof(TimeSpan), "00:00:01", "01:00:00")]
    public TimeSpan DenialWindow { get; set; } = TimeSpan.FromMinutes(1);

    /// <summary>
    /// Gets or sets whether the identity provider's claim that names the subscriber holds the digits of a phone number. The claim <c>phone_number</c> needs
    /// no such statement. The default is <see langword="false"/>.
    /// </summary>
    /// <remarks>It is not in <c>Pim:Gateway:OpenId</c>, where a process that was rolled back would refuse it.</remarks>
    public bool ClaimIsPhoneNumber { get; set; }

    /// <summary>
    /// Gets or sets whether subscribers are notified by mail or calendar entry of a mass deletion by one of their devices. The default is
    /// <see langword="true"/>.
    /// </summary>
    public bool TellsOfMassDeletions { get; set; } = true;

    /// <summary>
    /// Gets or sets how long to wait after a device's last deletion before notifying the subscriber, so that the count is complete, from 0 to 15 min. The
    /// default is 1 min.
    /// </summary>
    [Range(typeof(TimeSpan), "00:00:00", "00:15:00")]
    public TimeSpan MassDeletionPause { get; set; } = TimeSpan.FromMinutes(1);

    /// <summary>Gets or sets how long a client should wait before retrying after a 503, from 1 s to 1 h. The default is 10 s.</summary>
    [Range(typeof(TimeSpan), "00:00:01", "01:00:00")]
    public TimeSpan RetryAfter { get; set; } = TimeSpan.FromSeconds(10);
}

/// <summary>Checks <see cref="GatewayOptions"/> at start.</summary>
[OptionsValidator]
internal sealed partial class GatewayOptionsValidator : IValidateOptions<GatewayOptions>;

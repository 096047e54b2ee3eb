using OrleansPim.Client.Administration;

namespace OrleansPim.Cli.Output;

/// <summary>A device whose password an operator was shown.</summary>
/// <param name="Id">The subscriber id.</param>
/// <param name="Device">Its label.</param>
/// <param name="CreatedAt">When the password was made.</param>
/// <param name="LastUsedAt">When it was used last, if that is known.</param>
/// <param name="IsFirst">Whether it came with the account or through its setup link, so that the subscriber may have no other.</param>
internal sealed record KnownPassword(string Id, string Device, DateTimeOffset CreatedAt, DateTimeOffset? LastUsedAt, bool IsFirst);

/// <summary>The passwords that one operator created and that still work, according to the audit log.</summary>
/// <param name="Name">The operator's name.</param>
/// <param name="Devices">The devices that have such a password.</param>
/// <param name="Unknown">The subscribers for whom the operator created a password, and who cannot be checked now.</param>
/// <remarks>
/// An action is logged before it runs, even if it then fails, and a label may have been reused since. So a device is attributed to the operator
/// whose action is closest to the device's creation time.
/// </remarks>
internal sealed record KnownPasswords(string Name, IReadOnlyList<KnownPassword> Devices, IReadOnlyList<string> Unknown)
{
    private const string AddsList = "add the subscribers of the list ";
    private const string ShowsLink = "show a link for ";
    private const string ShowsOwnership = "show a link that gives the ownership of the account";
    private const string MailsLink = "mail a link for ";
    private const string ReissuesLink = "make a new link for the account";
    private const string ChangesProfile = "change the profile";
    private const string AddsDevice = "make a password for the device ";
    private const string AddsSubscriber = "add the subscriber";

    /// <summary>The largest gap between a logged action and the creation of its device, whose times come from different clocks.</summary>
    private static readonly TimeSpan Nearness = TimeSpan.FromMinutes(5);

    /// <summary>How long a link may be redeemed after the support desk showed it.</summary>
    private static readonly TimeSpan LinkLifetime = TimeSpan.FromDays(1) + Nearness;

    /// <summary>The lists of new subscribers that the operator added. The audit log does not name their members.</summary>
    public IReadOnlyList<string> Lists { get; init; } = [];

    /// <summary>When this person was first shown a one-time link; <see langword="null"/> if never.</summary>
    public DateTimeOffset? LinksSince { get; init; }

    /// <summary>Reads the audit log, and checks each subscriber for whom the operator created a password.</summary>
    /// <exception cref="AdministrationException">The audit log cannot be read.</exception>
    public static async Task<KnownPasswords> FindAsync(
        AdministrationClient client, string name, Func<long, long, Task> showProgressAsync, CancellationToken cancellationToken)
    {
        var (found, unknown) = (new List<KnownPassword>(), new List<string>());
        var orders = await ReadOrdersAsync(client, cancellationToken).ConfigureAwait(false);
        var makings = orders.SelectMany(order => order.For.Select(id => new Making(id, order.What, order.By, order.At)));
        var subscribers = makings.GroupBy(order => order.Id).Where(about => about.Any(order => order.By == name)).ToList();
        foreach (var (done, about) in subscribers.OrderBy(about => about.Key, StringComparer.Ordinal).Index())
        {
            await showProgressAsync(done, subscribers.Count).ConfigureAwait(false);
            try
            {
                var subscriber = await client.GetSubscriberAsync(about.Key, cancellationToken).ConfigureAwait(false);
                var isSetUp = MayHaveSetUp(about, subscriber.Devices, subscriber.CreatedAt, name);
                found.AddRange(
                    from device in subscriber.Devices
                    let isFirst = device.CreatedAt == subscriber.CreatedAt
                    let isOfLink = (isSetUp || MayHaveOwned(about, subscriber.Devices, device, name)) && !device.ByStaff
                    where isOfLink || FindMaker(about, device, isFirst) == name || MayHaveRedirected(about, device, name)
                    orderby isOfLink && IsAccountPassword(device)
                    select new KnownPassword(about.Key, device.Device, device.CreatedAt, device.LastUsedAt, isFirst || isOfLink));
            }
            catch (AdministrationException exception) when (exception.Error != AdministrationError.Unreachable)
            {
                // A logged action may name a subscriber that never existed.
                if (exception.Error != AdministrationError.NotFound)
                    unknown.Add(about.Key);
            }
        }

        var lists = orders.Where(order => order.By == name && order.What.StartsWith(AddsList, StringComparison.Ordinal)).Select(order => order.What[AddsList.Length..]);
        var links = orders.Where(order => order.By == name
            && Array.Exists([ReissuesLink, ShowsLink, ShowsOwnership], words => order.What.StartsWith(words, StringComparison.Ordinal)));
        return new KnownPasswords(name, found, unknown) { Lists = [.. lists.Distinct()], LinksSince = links.Min(order => (DateTimeOffset?)order.At) };
    }

    // Returns the operator who created the device's password, or null. A link is matched by time alone, since the person who opens it picks the label.
    internal static string? FindMaker(IEnumerable<Making> orders, DeviceFigures device, bool isFirst)
    {
        // A password that was derived from an operator-made one is attributed to that operator. The original device may have had another label.
        var made = device.StaffOriginAt ?? device.CreatedAt;
        var ordered = orders.Where(order => MakesIt(order.What) && Distance(order) < Nearness).MinBy(Distance);
        var shown = orders.Where(order =>
            order.What.StartsWith(ShowsLink, StringComparison.Ordinal) && order.At < made + Nearness && Distance(order) < LinkLifetime);
        var link = device.ByStaff ? shown.MinBy(Distance) : null;
        return (device.StaffOriginAt is null ? ordered ?? link : new[] { ordered, link }.OfType<Making>().MinBy(Distance))?.By;

        TimeSpan Distance(Making order) => (order.At - made).Duration();

        bool MakesIt(string what) => device.StaffOriginAt is null
            ? what == (isFirst ? AddsSubscriber : AddsDevice + device.Device)
            : what.StartsWith(AddsDevice, StringComparison.Ordinal);
    }

    // A setup link exists only before the first device, and gives the account password, from which all further devices may derive.
    // That password is the evidence, so it is listed and revoked last.
    private static bool MayHaveSetUp(IEnumerable<Making> orders, IReadOnlyList<DeviceFigures> devices, DateTimeOffset accountCreatedAt, string name) =>
        devices.Any(IsAccountPassword) && orders.Any(order => order.By == name && order.What.StartsWith(ReissuesLink, StringComparison.Ordinal)
            && devices.All(device => device.CreatedAt != accountCreatedAt && device.CreatedAt > order.At - Nearness));

    // An ownership link gives the account password too. Its holder can renew it, so every later device may derive from the link.
    private static bool MayHaveOwned(IEnumerable<Making> orders, IReadOnlyList<DeviceFigures> devices, DeviceFigures device, string name) =>
        orders.Where(order => order.By == name && order.What == ShowsOwnership)
            .Select(order => order.At - Nearness)
            .Any(since => device.CreatedAt > since && devices.Any(own => IsAccountPassword(own) && own.CreatedAt > since));

    private static bool IsAccountPassword(DeviceFigures device) => !device.ByStaff && device.Device.StartsWith("account", StringComparison.Ordinal);

    // A mailed link's password counts as operator-made only if an operator entered the e-mail address. The audit log does not say which profile
    // change did that, so every operator who changed the profile before the mail is a candidate.
    private static bool MayHaveRedirected(IEnumerable<Making> orders, DeviceFigures device, string name) => device.ByStaff
        && (device.StaffOriginAt ?? device.CreatedAt) is var made
        && orders.Where(link => link.What.StartsWith(MailsLink, StringComparison.Ordinal) && link.At < made + Nearness && made < link.At + LinkLifetime)
            .Any(link => orders.Any(order => order.What == ChangesProfile && order.By == name && order.At < link.At + Nearness));

    private static ValueTask<List<OrderFigures>> ReadOrdersAsync(AdministrationClient client, CancellationToken cancellationToken) => client.Trust
        .ListAllOrdersAsync(cancellationToken)
        .Where(order => Array.Exists(
            [AddsSubscriber, AddsDevice, ShowsLink, ShowsOwnership, MailsLink, ReissuesLink, ChangesProfile],
            words => order.What.StartsWith(words, StringComparison.Ordinal)))
        .ToListAsync(cancellationToken);

    /// <summary>A logged action that creates a password, or a link to one.</summary>
    internal sealed record Making(string Id, string What, string By, DateTimeOffset At);
}

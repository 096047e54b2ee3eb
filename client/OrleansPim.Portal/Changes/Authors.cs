using OrleansPim.Client.Sharing;
using OrleansPim.Pages;
using OrleansPim.Portal.Frame;

namespace OrleansPim.Portal.Changes;

/// <summary>The display names of the authors of changes, including devices that have been signed out.</summary>
internal sealed class Authors(Visit visit, AccessInfo access)
{
    private readonly IReadOnlyList<DeviceInfo> _devices = [.. access.Devices.Concat(access.SignedOut.Select(gone => gone.Device)).DistinctBy(device => device.Id)];

    /// <summary>The authors by which the history can be filtered.</summary>
    public IEnumerable<DeviceId> All => _devices.Select(device => device.Id).Prepend(visit.Author).Concat(InShares(visit))
        .Concat(visit.Scheduling is null ? [] : [DeviceId.Scheduling]).Append(DeviceId.Administration);

    /// <summary>The browsers that may have signed in with a device's password, also with one that is revoked now.</summary>
    public IEnumerable<DeviceId> Browsers => _devices.Select(device => device.Id.InBrowser());

    /// <summary>The subscriber as the author in each share that they can write.</summary>
    public static IEnumerable<DeviceId> InShares(Visit visit) =>
        visit.Shared.Where(share => share.Link.Access != ShareAccess.Read).Select(share => SharedHistory.AuthorOf(share.Collection.Id));

    public static async Task<Authors> ReadAsync(Visit visit) => new(visit, await visit.Subscriber.Access.GetAsync(visit.Cancellation));

    /// <summary>An author's name, for use alone or at the start of a sentence. A signed-out device is told from another one with its name.</summary>
    public string NameOf(DeviceId author)
    {
        var (name, id) = (NameOf(visit, _devices, author), author.SignedInWith() ?? author);
        if (access.SignedOut.FirstOrDefault(one => one.Device.Id == id) is not { } former)
            return name;
        var hasNamesake = _devices.Any(other => other.Id != id && other.NameIn(visit.Words) == former.Device.NameIn(visit.Words));
        return hasNamesake ? visit.Words["history.by.former", name, visit.Words.Moment(former.At)] : name;
    }

    /// <summary>An author's name, looked up in the given devices.</summary>
    public static string NameOf(Visit visit, IReadOnlyList<DeviceInfo> devices, DeviceId author) => author == DeviceId.Administration ? visit.Words["history.by.staff"]
        : author == DeviceId.Messages ? visit.Brand.Name
        : author == DeviceId.Scheduling ? visit.Words["history.by.scheduling"]
        : author == visit.Author ? visit.Words["history.by.you"]
        : visit.FindShare(author) is { } share ? visit.Words["history.by.share", visit.NameOf(share.Collection.Id)]
        : author.SignedInWith() is { } device ? BrowserOf(visit, devices, device)
        : devices.FirstOrDefault(one => one.Id == author)?.NameIn(visit.Words) ?? PersonOf(visit, author) ?? author.Value;

    /// <summary>The name as the subject of a sentence. The initial password is described as a device there, since a password cannot act.</summary>
    public static string SubjectOf(Visit visit, IReadOnlyList<DeviceInfo> devices, DeviceId author) =>
        devices.FirstOrDefault(one => one.Id == author).IsInitial() ? visit.Words["history.by.initial"] : Words.Capital(NameOf(visit, devices, author));

    /// <summary>Selects the text for an author, where a sentence cannot simply quote the name.</summary>
    public static string KindOf(Visit visit, DeviceId author) => author == visit.Author ? "you"
        : author == DeviceId.Administration ? "staff"
        : visit.FindShare(author) is not null ? "share"
        : author.SignedInWith() is not null ? "browser"
        : "named";

    private static string BrowserOf(Visit visit, IReadOnlyList<DeviceInfo> devices, DeviceId device) =>
        devices.FirstOrDefault(one => one.Id == device) switch
        {
            { Kind: DeviceKind.Account } => visit.Words["history.by.browser.account"],
            _ when device == DeviceId.Provider => visit.Words["provider.author"],
            var known when known.IsInitial() => visit.Words["history.by.browser.initial"],
            _ => visit.Words["history.by.browser", NameOf(visit, devices, device)],
        };

    // Everybody chooses their own name, so the user name stands beside it.
    private static string? PersonOf(Visit visit, DeviceId author) =>
        visit.Info.Shares?.Grants.FirstOrDefault(grant => grant.WithName is not null && DeviceId.OfPerson(grant.With) == author) is { } known
            ? $"{known.WithName} ({known.With})"
            : author.Person();
}

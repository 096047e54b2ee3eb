using OrleansPim.Client;
using OrleansPim.Contracts.Access;
using OrleansPim.Contracts.Identity;
using OrleansPim.TestKit.Phones;
using OrleansPim.Tests.Gateway.EndToEnd;

namespace OrleansPim.Tests.Gateway.Photos;

/// <summary>Devices whose password reaches only photos.</summary>
internal static class PhotoApps
{
    /// <summary>Adds one to a phone's account.</summary>
    public static async Task<Phone> NewPhotoAppAsync(this GatewayHost host, Phone phone, DeviceScope scope = DeviceScope.AddPhotos)
    {
        var access = host.Client.Operator.Subscriber(phone.Subscriber).Access;
        var link = (await access.MakeLinkAsync(new LinkRequest(LinkPurpose.Phone, new DeviceId("phone")) { Scope = scope }, CancellationToken.None)).Link!;
        return phone.With((await access.RedeemAsync(link.Secret, new RequestIdSource().Next(), CancellationToken.None)).Credential!.Password);
    }

    /// <summary>The user id that Nextcloud's apps get for the subscriber.</summary>
    public static string NextcloudUser(this Phone phone) => phone.Subscriber.Value.Replace('+', '~');

    /// <summary>The address at which they find the photos.</summary>
    public static string Files(this Phone phone) => $"/remote.php/dav/files/{phone.NextcloudUser()}/";
}

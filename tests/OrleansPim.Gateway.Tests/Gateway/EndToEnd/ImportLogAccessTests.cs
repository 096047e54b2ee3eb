using OrleansPim.Contracts.Changes;
using OrleansPim.Contracts.Errors;
using OrleansPim.Contracts.Identity;
using OrleansPim.TestKit.Phones;
using OrleansPim.Tests.Gateway.Photos;
using static OrleansPim.Tests.Gateway.EndToEnd.ImportedAccount;

namespace OrleansPim.Tests.Gateway.EndToEnd;

/// <summary>Goal: only imports use their log, which is outside the quota, the history and exports. Method: name it through the front ends.</summary>
public sealed class ImportLogAccessTests(GatewayHost host) : IClassFixture<GatewayHost>
{
    private static readonly CollectionId Log = CollectionId.ImportLog;

    [Fact]
    public async Task No_address_reaches_the_log()
    {
        var (phone, _) = await ImportAsync();
        var app = await host.NewPhotoAppAsync(phone);
        var reached = new List<string>();

        foreach (var (device, root) in ((Phone, string)[])[(phone, phone.Photos), (app, phone.Photos), (app, phone.Files())])
        {
            foreach (var path in (string[])[Log.Name, $"{Log.Name}/", $"{Log.Name}/keys-0"])
            {
                await TryAsync(device, "GET", root + path);
                await TryAsync(device, "PROPFIND", root + path, ("Depth", "1"));
            }

            await TryAsync(device, "PUT", $"{root}{Log.Name}/b.jpg");
            await TryAsync(device, "MKCOL", $"{root}{Log.Name}/more/");
        }

        await TryAsync(phone, "GET", phone.Api($"items?kind=photos&collection={Log.Name}"));
        await TryAsync(phone, "MOVE", phone.Photos + "a.jpg", ("Destination", $"{phone.Photos}{Log.Name}/a.jpg"));
        await TryAsync(phone, "DELETE", $"{phone.Photos}{Log.Name}/");
        Assert.True(reached.Count == 0, string.Join('\n', reached));

        async Task TryAsync(Phone device, string method, string path, params (string, string)[] headers)
        {
            if ((await device.SendAsync(method, path, (string?)null, headers)).Code is not (400 or 403) and var code)
                reached.Add($"{method} {path}: {code}");
        }
    }

    [Fact]
    public async Task Grain_refuses_changes_of_the_log_that_no_import_makes()
    {
        var (_, client) = await ImportAsync();
        var (photo, other) = (new ItemName("a.jpg"), new CollectionId(CollectionKind.Photos, "other"));
        Change[] changes =
        [
            new PutItem { Collection = Log, Name = photo, Body = [1], ContentType = "image/jpeg" },
            new MoveItem { Collection = CollectionId.Photos, Name = photo, Destination = Log, DestinationName = new("b.jpg") },
            new CreateCollection { Collection = Log with { Name = $"{Log.Name}/more" } },
            new TransferCollection { Collection = Log, Destination = other },
            new TransferCollection { Collection = other, Destination = Log },
            new DeleteCollection { Collection = Log },
        ];

        foreach (var change in changes)
            await Assert.ThrowsAsync<InvalidException>(() => client.ChangeAsync(new DeviceId("phone"), [change], Stop));
    }

    private async Task<ImportedAccount> ImportAsync()
    {
        var account = await NewAsync(host);
        await account.Phone.ImportAsync(Imports.Archive(("a.jpg", "a")));
        return account;
    }
}

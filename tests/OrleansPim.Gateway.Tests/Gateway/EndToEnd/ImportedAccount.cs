using OrleansPim.Client;
using OrleansPim.Client.Photos;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Items;
using OrleansPim.Contracts.Photos;
using OrleansPim.TestKit.Phones;

namespace OrleansPim.Tests.Gateway.EndToEnd;

/// <summary>A new account in a deployment whose upgrade is finalized, and what it has after imports.</summary>
internal sealed record ImportedAccount(Phone Phone, SubscriberClient Client)
{
    public static CancellationToken Stop => TestContext.Current.CancellationToken;

    public string Export => Phone.Api("export");

    public static async Task<ImportedAccount> NewAsync(GatewayHost host)
    {
        var phone = await host.NewPhoneAsync();
        return new ImportedAccount(phone, host.Client.Operator.Subscriber(phone.Subscriber));
    }

    public static byte[] Noise(int seed, int length)
    {
        var bytes = new byte[length];
        new Random(seed).NextBytes(bytes);
        return bytes;
    }

    public async Task<List<ItemInfo>> ListAsync(CollectionKind kind)
    {
        var items = new List<ItemInfo>();
        foreach (var collection in (await Client.GetCollectionsAsync(Stop)).Where(collection => collection.Id.Kind == kind))
            items.AddRange(await Client.ListItemsAsync(new ListRequest { Collection = collection.Id }, Stop).Select(item => item.Info).ToListAsync(Stop));
        return items;
    }

    /// <summary>A line for each photo, with its name and its record.</summary>
    public async Task<List<string>> DescribeAsync()
    {
        var albums = Album.ListOf(await Client.GetCollectionsAsync(Stop));
        return [.. (await ListAsync(CollectionKind.Photos)).Select(Describe).Order(StringComparer.Ordinal)];

        string Describe(ItemInfo photo)
        {
            var record = PhotoRecord.Of(photo);
            string?[] facts =
            [
                photo.Name.Value, record.DateSource >= PhotoDateSource.FileTime ? null : $"{record.Date[..16]} {record.DateSource}", record.Caption,
                record.IsFavorite ? "favorite" : null, record.IsHidden ? "hidden" : null,
                .. albums.Where(album => record.Albums.Contains(album.Id)).Select(album => $"[{album.Title}]"),
            ];
            return string.Join(' ', facts.OfType<string>());
        }
    }
}

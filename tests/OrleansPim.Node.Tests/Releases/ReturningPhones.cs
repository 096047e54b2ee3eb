using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using OrleansPim.TestKit.Phones;
using OrleansPim.Tests.Gateway.EndToEnd;

namespace OrleansPim.Tests.Releases;

/// <summary>The phones that last synced with a release. They expect what they saw then, and the changes that they have made since.</summary>
internal sealed class ReturningPhones(StoredRelease release)
{
    private readonly Dictionary<string, SeenItem> _changed = [];

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    /// <summary>The accounts that the node must have.</summary>
    public IReadOnlyList<SeenAccount> Accounts { get; init; } = release.Seen.Accounts;

    /// <summary>Whether the node's data came from a full restore, which pauses shares.</summary>
    public bool IsRestored { get; set; }

    /// <summary>Checks passwords, listings, bodies, ETags and sync tokens, and the facts of the recording.</summary>
    public async Task AssertNothingIsLostAsync()
    {
        Assert.NotEmpty(Accounts);
        foreach (var account in Accounts)
        {
            await AssertCollectionsAsync(account.Id);
            var phone = release.PhoneOf(account.Id);
            if (account.RevokedPassword is { } revoked)
                Assert.Equal(401, (await phone.With(revoked).SyncAsync(phone.Contacts, string.Empty)).Code);
        }

        foreach (var fact in release.Seen.Facts)
            AssertIncludes(fact.Expected, JsonElement.Parse(await ReadAsync(fact)));
    }

    /// <summary>Checks the listings, bodies, ETags and sync tokens of one subscriber.</summary>
    public async Task AssertCollectionsAsync(string subscriber)
    {
        foreach (var collection in Accounts.Single(account => account.Id == subscriber).Collections)
            await AssertCollectionAsync(release.PhoneOf(subscriber), collection);
    }

    /// <summary>Replaces one of Ann's contacts under the ETag that the release gave it.</summary>
    public async Task EditAsync(string uid)
    {
        var (ann, card) = (release.PhoneOf("ann"), Samples.Card(uid, "changed after the upgrade"));
        var seen = Accounts.SelectMany(account => account.Collections).SelectMany(collection => collection.Items)
            .Single(item => item.Href == $"{ann.Contacts}{uid}.vcf");

        var answer = await ann.PutCardAsync($"{uid}.vcf", card, ("If-Match", seen.ETag));

        Assert.Equal(204, answer.Code);
        Assert.Equal(412, (await ann.PutCardAsync($"{uid}.vcf", Samples.Card(uid, "too late"), ("If-Match", seen.ETag))).Code);
        Remember(seen.Href, answer, Encoding.UTF8.GetBytes(card));
    }

    /// <summary>Sends only the bytes that the release did not get.</summary>
    public async Task FinishAsync(SeenUpload upload)
    {
        var ann = release.PhoneOf("ann");
        using var rest = new ByteArrayContent(upload.Content[upload.Offset..]) { Headers = { ContentType = new("application/octet-stream") } };
        (await ann.SendAsync("PATCH", $"{upload.Path}?offset={upload.Offset}", rest)).EnsureSuccess();
        (await ann.SendAsync("POST", $"{upload.Path}/finish?sha256={HashOf(upload.Content)}")).EnsureSuccess();
        Remember(upload.Href, await ann.GetAsync(upload.Href), upload.Content);
    }

    private static string HashOf(byte[] body) => Convert.ToHexStringLower(SHA256.HashData(body));

    // A later version may add properties to a response.
    private static void AssertIncludes(JsonElement expected, JsonElement actual)
    {
        if (expected.ValueKind == JsonValueKind.Object)
        {
            foreach (var property in expected.EnumerateObject())
                AssertIncludes(property.Value, actual.GetProperty(property.Name));
        }
        else if (expected.ValueKind == JsonValueKind.Array)
        {
            Assert.Equal(expected.GetArrayLength(), actual.GetArrayLength());
            foreach (var (one, other) in expected.EnumerateArray().Zip(actual.EnumerateArray()))
                AssertIncludes(one, other);
        }
        else
        {
            Assert.True(JsonElement.DeepEquals(expected, actual), $"Expected {expected}, but found {actual}.");
        }
    }

    private void Remember(string href, Answer answer, byte[] body) => _changed[href] = new SeenItem(href, answer.ETag!, HashOf(body));

    private async Task AssertSyncAsync(Phone phone, string path, string token, IEnumerable<string> expected)
    {
        var answer = (await phone.SyncAsync(path, token)).EnsureSuccess();
        Assert.Equal(expected.Order(StringComparer.Ordinal), ItemsIn(answer).Order(StringComparer.Ordinal));
    }

    // Soon after the first request to a restored account, the service adds an event that tells the owner about the restore.
    private IEnumerable<string> ItemsIn(Answer answer) =>
        IsRestored ? answer.Hrefs.Where(href => !href.Contains("/calendar/restored-", StringComparison.Ordinal)) : answer.Hrefs;

    private async Task AssertCollectionAsync(Phone phone, SeenCollection collection)
    {
        if (collection.IsShare && IsRestored)
        {
            Assert.Equal(503, (await phone.SyncAsync(collection.Path, collection.Token)).Code);
            return;
        }

        var changed = _changed.Values.Where(item => item.Href.StartsWith(collection.Path, StringComparison.Ordinal)).ToList();
        var changedHrefs = changed.Select(item => item.Href).ToList();
        var items = changed.UnionBy(collection.Items, item => item.Href).ToList();
        await AssertSyncAsync(phone, collection.Path, collection.Token, changedHrefs);
        if (collection.Earlier is { } earlier)
            await AssertSyncAsync(phone, collection.Path, earlier.Token, earlier.Changed.Union(changedHrefs));

        var listing = (await phone.SyncAsync(collection.Path, string.Empty)).EnsureSuccess();
        Assert.Equal(items.Count, ItemsIn(listing).Count());
        foreach (var item in items)
        {
            var answer = (await phone.GetAsync(item.Href)).EnsureSuccess();
            Assert.Equal(item, new SeenItem(item.Href, answer.ETag!, HashOf(answer.Body)));
            Assert.Equal(item.ETag, listing.Property(item.Href, "{DAV:}getetag")?.Value);
        }
    }

    private async Task<string> ReadAsync(SeenFact fact)
    {
        if (fact.Subscriber is { } subscriber)
            return (await release.PhoneOf(subscriber).GetAsync(fact.Path)).EnsureSuccess().Text;
        using var administration = release.Node.NewAdministrationClient();
        return await administration.GetStringAsync(new Uri(fact.Path, UriKind.Relative), Stop);
    }
}

using System.Xml.Linq;
using OrleansPim.Client;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.TestKit.Phones;
using OrleansPim.TestKit.Simulation;
using OrleansPim.Tests.Gateway.EndToEnd;

namespace OrleansPim.Tests.Gateway.Differential;

/// <summary>One account, its model, and three phones that are compared with the model.</summary>
internal sealed class ModelledAccount
{
    private const string Tokens = "<getctag xmlns='http://calendarserver.org/ns/'/><sync-token/><displayname/>";
    private static readonly XNamespace Dav = "DAV:";

    private readonly Phone[] _phones;
    private readonly SeededRandom _random;
    private readonly Dictionary<(int Phone, string Collection), (string Token, SortedDictionary<string, string> Members)> _copies = [];
    private readonly Dictionary<(string Collection, string Tag), SortedDictionary<string, string>> _ctags = [];

    private ModelledAccount(GatewayHost host, Phone[] phones, SeededRandom random)
    {
        (Host, _phones, _random) = (host, phones, random);
        Defaults = [Phone.Contacts, Phone.Calendar, Phone.Tasks, Phone.Photos];
        Model = Defaults.Aggregate(AccountModel.Empty, (model, path) => model.With(path, Resource.Collection));
    }

    public GatewayHost Host { get; set; }

    public AccountModel Model { get; set; }

    /// <summary>The collections that cannot be moved or deleted.</summary>
    public string[] Defaults { get; }

    /// <summary>The first phone.</summary>
    public Phone Phone => _phones[0].At(Host.Address);

    public SubscriberClient Client => Host.Client.Operator.Subscriber(Phone.Subscriber);

    public string Books => AccountModel.ParentOf(Phone.Contacts);

    public string Calendars => AccountModel.ParentOf(Phone.Calendar);

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    public static async Task<ModelledAccount> CreateAsync(GatewayHost host, string id, SeededRandom random)
    {
        var phone = await host.NewPhoneAsync(id);
        return new ModelledAccount(host, [phone, await host.NewDeviceAsync(phone, "tablet"), await host.NewDeviceAsync(phone, "laptop")], random);
    }

    public static string Escape(string path) => string.Join('/', path.Split('/').Select(Uri.EscapeDataString));

    public static Answer Expect(Answer answer, params int[] codes)
    {
        Assert.True(codes.Contains(answer.Code), $"Expected {string.Join(" or ", codes)}, but got {answer.Code}: {answer.Text}");
        return answer;
    }

    public async Task<long> ReadSequenceAsync() => (await Client.GetInfoAsync(ReadConsistency.Linearizable, Stop)).Sequence;

    /// <summary>Sends a request from any phone.</summary>
    public Task<Answer> SendAsync(string method, string path, byte[]? body = null, params (string Name, string Value)[] headers) =>
        _random.Pick(_phones).At(Host.Address).SendAsync(method, Escape(path), body is null ? null : new ByteArrayContent(body), headers);

    /// <summary>Syncs one phone's copy of a collection, sometimes in pages, and compares it and some new bodies with the model.</summary>
    public async Task CompareAsync(int phone, string collection)
    {
        var (token, members) = _copies.TryGetValue((phone, collection), out var copy) ? copy : (string.Empty, new(StringComparer.Ordinal));
        var limit = _random.Chance(0.25) ? $"<limit><nresults>{_random.Pick([3, 17])}</nresults></limit>" : string.Empty;
        var before = members.ToHashSet();
        for (var hasMore = true; hasMore;)
        {
            var answer = await _phones[phone].At(Host.Address).SyncAsync(Escape(collection), token, limit);

            // Only the token of an earlier collection at the same path may be refused.
            if (answer.Code == 403 && token.Length > 0 && !Defaults.Contains(collection) && answer.Preconditions.Contains("valid-sync-token"))
            {
                (token, members) = (string.Empty, new(StringComparer.Ordinal));
                continue;
            }

            (hasMore, token) = (Apply(Expect(answer, 207), members), answer.SyncToken);
        }

        _copies[(phone, collection)] = (token, members);
        Assert.Equal(Model.MembersOf(collection), members);
        foreach (var (path, tag) in members.Except(before).Where(member => !member.Key.EndsWith('/')).Take(2))
        {
            var answer = Expect(await SendAsync("GET", path), 200);
            Assert.Equal(tag, answer.ETag);
            Assert.Equal(Model.Find(path)!.Body, answer.Body);
        }
    }

    /// <summary>A phone skips a collection whose ctag it knows, so equal ctags must mean equal members.</summary>
    public async Task CompareHomesAsync()
    {
        foreach (var home in (string[])[Books, Calendars])
        {
            var answer = Expect(await Phone.PropfindAsync(home, 1, Tokens), 207);
            var ctags = answer.Hrefs.Where(href => href != home)
                .Select(href => (Path: Uri.UnescapeDataString(href), Tag: answer.Property(href, "{http://calendarserver.org/ns/}getctag")?.Value))
                .Where(collection => collection.Tag is not null).ToList();
            Assert.Equal(Model.MembersOf(home).Keys, ctags.Select(collection => collection.Path).Order(StringComparer.Ordinal));
            foreach (var (path, tag) in ctags.Where(collection => !_ctags.TryAdd((collection.Path, collection.Tag!), Model.MembersOf(collection.Path))))
                Assert.Equal(_ctags[(path, tag!)], Model.MembersOf(path));
        }
    }

    /// <summary>Makes all requests of the first phone that the summary in the head can answer.</summary>
    public async Task<List<string>> PollAsync()
    {
        var answers = new List<Answer> { await Phone.PropfindAsync(Books, 1, Tokens), await Phone.PropfindAsync(Calendars, 1, Tokens) };
        foreach (var collection in Model.Collections)
            answers.Add(await Phone.SyncAsync(Escape(collection), _copies[(0, collection)].Token));
        return answers.ConvertAll(answer => Expect(answer, 207).Text);
    }

    // Returns whether another page follows.
    private static bool Apply(Answer page, SortedDictionary<string, string> members)
    {
        var hasMore = false;
        foreach (var response in page.Xml.Root!.Elements(Dav + "response"))
        {
            var (path, status) = (Uri.UnescapeDataString(response.Element(Dav + "href")!.Value), response.Element(Dav + "status")?.Value.Split(' ')[1]);
            if (status == "507")
                hasMore = true;
            else if (status == "404")
                members.Remove(path);
            else
                members[path] = path.EndsWith('/') ? Resource.Collection.ETag : response.Descendants(Dav + "getetag").Single().Value;
        }

        return hasMore;
    }
}

using System.Net.Http.Headers;
using System.Text;
using System.Xml.Linq;
using OrleansPim.Benchmarks.Scale;
using OrleansPim.Client.Administration;
using OrleansPim.Drills.Workload.Phones;

namespace OrleansPim.Benchmarks.Million;

/// <summary>The many accounts that have only a few contacts. A contact's text follows from its number, so only passwords are stored.</summary>
/// <remarks>Requests throw <see cref="HttpRequestException"/>, and are not repeated. Thread-safe once the accounts are added.</remarks>
internal sealed class SmallAccounts(MillionNode node, string folder, int count)
{
    public const int FirstContacts = 5;

    private const int PartLength = 500;
    private const string Query =
        """<addressbook-query xmlns="urn:ietf:params:xml:ns:carddav"><prop xmlns="DAV:"><address-data xmlns="urn:ietf:params:xml:ns:carddav"/></prop>"""
        + "<filter/></addressbook-query>";

    private readonly string _file = Path.Combine(folder, "passwords.txt");

    public int Count => count;

    private string[] Passwords { get => field ??= File.ReadAllLines(_file); set; }

    /// <summary>Adds the accounts as <c>pim subscriber add --from</c> does: in sorted parts, two at a time.</summary>
    public async Task AddAsync(CancellationToken cancellationToken)
    {
        var (passwords, key) = (new string[count], new string('k', NewSubscribers.MinimumKeyLength));
        var parts = Enumerable.Range(0, count).OrderBy(IdOf, StringComparer.Ordinal).Chunk(PartLength);
        var options = new ParallelOptions { MaxDegreeOfParallelism = 2, CancellationToken = cancellationToken };
        await Parallel.ForEachAsync(parts, options, async (part, stop) =>
        {
            var outcomes = await node.Administration.AddSubscribersAsync("benchmark", new NewSubscribers(key, Run: 1, [.. part.Select(Customers.At)]), stop);
            foreach (var (account, outcome) in part.Zip(outcomes))
                passwords[account] = outcome.Report?.Password ?? throw new InvalidOperationException($"{outcome.Id} was not added: {outcome.Failure}");
        });
        await File.WriteAllLinesAsync(_file, passwords, cancellationToken);
        Passwords = passwords;
    }

    public Task ImportAsync(int account, CancellationToken cancellationToken)
    {
        var cards = Enumerable.Range(0, FirstContacts).Select(number => ContactOf(account, number));
        return SendAsync(account, "POST", $"/api/v1/subscribers/{IdOf(account)}/import", string.Concat(cards), "text/vcard", cancellationToken);
    }

    public Task PutAsync(int account, long number, CancellationToken cancellationToken) =>
        SendAsync(account, "PUT", $"{BookOf(account)}{number}.vcf", ContactOf(account, number), "text/vcard", cancellationToken);

    /// <exception cref="PhoneException">The poll failed.</exception>
    public Task PollAsync(int account, CancellationToken cancellationToken) =>
        new PollingPhone(node.Gateway, new SubscriberAdded(IdOf(account), "phone", Passwords[account]), TimeProvider.System).PollAsync(cancellationToken);

    /// <summary>Downloads an account's contacts, and returns those of some numbers that are absent or have another text.</summary>
    public async Task<List<long>> FindMissingAsync(int account, IEnumerable<long> numbers, CancellationToken cancellationToken)
    {
        var response = await SendAsync(account, "REPORT", BookOf(account), Query, "application/xml", cancellationToken);
        var cards = XElement.Parse(response).Descendants().Where(element => element.Name.LocalName == "address-data");
        var texts = cards.Select(card => card.Value.ReplaceLineEndings("\r\n")).ToHashSet(StringComparer.Ordinal);
        return [.. numbers.Where(number => !texts.Contains(ContactOf(account, number)))];
    }

    public static string IdOf(int account) => Customers.At(account).Id;

    private static string BookOf(int account) => $"/dav/addressbooks/{IdOf(account)}/contacts/";

    private static string ContactOf(int account, long number) => FormattableString.Invariant(
        $"BEGIN:VCARD\r\nVERSION:3.0\r\nUID:{account}-{number}\r\nFN:Friend {number}\r\nN:{number};Friend;;;\r\nTEL:+49{account:d9}\r\nEND:VCARD\r\n");

    private async Task<string> SendAsync(int account, string method, string path, string body, string type, CancellationToken cancellationToken)
    {
        using var request = new HttpRequestMessage(new HttpMethod(method), new Uri(path, UriKind.Relative));
        request.Content = new StringContent(body, Encoding.UTF8, type);
        request.Headers.Authorization = new AuthenticationHeaderValue(
            "Basic", Convert.ToBase64String(Encoding.UTF8.GetBytes($"{IdOf(account)}:{Passwords[account]}")));
        request.Headers.Add("Depth", "1");
        using var response = await node.Gateway.SendAsync(request, cancellationToken);
        return await response.EnsureSuccessStatusCode().Content.ReadAsStringAsync(cancellationToken);
    }
}

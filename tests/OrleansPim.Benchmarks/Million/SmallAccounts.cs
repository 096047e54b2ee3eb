using System.Net.Http.Headers;
using System.Text;
using OrleansPim.Benchmarks.Scale;
using OrleansPim.Client;
using OrleansPim.Client.Administration;
using OrleansPim.Contracts.Items;
using OrleansPim.Drills.Workload.Phones;

namespace OrleansPim.Benchmarks.Million;

/// <summary>The many accounts that have only a few contacts. A contact's text follows from its number, so only passwords are stored.</summary>
/// <remarks>
/// The import and the comparison use the client library, and phones use HTTP. No request is repeated here. Requests may run beside each other, and beside
/// one call of <see cref="RecordAsync"/>.
/// </remarks>
internal sealed class SmallAccounts(MillionNode node, string folder, int count)
{
    public const int FirstContacts = 5;

    private const string ContentType = "text/vcard";

    private static readonly DeviceId Phone = new("phone");

    private readonly string _file = Path.Combine(folder, "passwords.txt");

    // The accounts are numbered in the order of their ids, which is the order of an import by `pim subscriber add --from`.
    private readonly int[] _customers = [.. Enumerable.Range(0, count).OrderBy(customer => Customers.At(customer).Id, StringComparer.Ordinal)];

    /// <summary>The number of accounts whose import is recorded.</summary>
    public int Count => Passwords.Length;

    private string[] Passwords { get => field ??= File.Exists(_file) ? File.ReadAllLines(_file) : []; set; }

    /// <summary>Creates an account with its profile and first contacts, and returns its password. It may be repeated.</summary>
    public async Task<string> ImportAsync(PimClient client, int account, CancellationToken cancellationToken)
    {
        var customer = CustomerOf(account);
        var subscriber = client.Operator.Subscriber(SubscriberId.Parse(customer.Id));
        var request = new ProvisionRequest { RequestId = new RequestId(Guid.Parse(SampleItems.NewUid())), Device = Phone, Profile = customer.Profile };
        var provisioned = await subscriber.ProvisionAsync(request, cancellationToken);
        await subscriber.ChangeAsync(Phone, [.. Enumerable.Range(0, FirstContacts).Select(number => PutOf(account, number))], cancellationToken);
        if (provisioned.Credential is { } credential)
            return credential.Password;

        // An interrupted attempt created the account, and its password is lost.
        var added = await subscriber.AddDeviceAsync(new DeviceId($"phone-{SampleItems.Below(int.MaxValue)}"), cancellationToken);
        return added.Credential?.Password ?? throw new InvalidOperationException($"{customer.Id} got no new device.");
    }

    /// <summary>Records the passwords of the next accounts.</summary>
    public async Task RecordAsync(string[] passwords, CancellationToken cancellationToken)
    {
        string[] all = [.. Passwords, .. passwords];
        var lines = string.Concat(passwords.Select(password => password + "\n"));
        await File.AppendAllBytesAsync(_file, Encoding.UTF8.GetBytes(lines), cancellationToken);
        Passwords = all;
    }

    /// <exception cref="HttpRequestException">The request failed.</exception>
    public async Task PutAsync(int account, long number, CancellationToken cancellationToken)
    {
        var id = CustomerOf(account).Id;
        using var request = new HttpRequestMessage(HttpMethod.Put, new Uri($"/dav/addressbooks/{id}/contacts/{number}.vcf", UriKind.Relative));
        request.Content = new StringContent(ContactOf(account, number), Encoding.UTF8, ContentType);
        request.Headers.Authorization = new AuthenticationHeaderValue("Basic", Convert.ToBase64String(Encoding.UTF8.GetBytes($"{id}:{Passwords[account]}")));
        using var response = await node.Gateway.SendAsync(request, cancellationToken);
        response.EnsureSuccessStatusCode();
    }

    /// <exception cref="PhoneException">The poll failed.</exception>
    public Task PollAsync(int account, CancellationToken cancellationToken)
    {
        var login = new SubscriberAdded(CustomerOf(account).Id, Phone.Value, Passwords[account]);
        return new PollingPhone(node.Gateway, login, TimeProvider.System).PollAsync(cancellationToken);
    }

    /// <summary>Signs in, reads an account's contacts, and returns those of some numbers that are absent or have another text.</summary>
    public async Task<List<long>> FindMissingAsync(PimClient client, int account, IEnumerable<long> numbers, CancellationToken cancellationToken)
    {
        var id = SubscriberId.Parse(CustomerOf(account).Id);
        var phone = await client.SignInAsync(id, Passwords[account], cancellationToken) ?? throw new InvalidOperationException($"{id} refuses its password.");
        var items = phone.ListItemsAsync(new ListRequest { Collection = CollectionId.Contacts, WithBodies = true }, cancellationToken);
        var texts = await items.Select(item => Encoding.UTF8.GetString(item.Body ?? [])).ToHashSetAsync(StringComparer.Ordinal, cancellationToken);
        return [.. numbers.Where(number => !texts.Contains(ContactOf(account, number)))];
    }

    private static PutItem PutOf(int account, long number) => new()
    {
        Collection = CollectionId.Contacts,
        Name = new ItemName($"{number}.vcf"),
        ContentType = ContentType,
        Uid = $"{account}-{number}",
        Body = Encoding.UTF8.GetBytes(ContactOf(account, number)),
    };

    private static string ContactOf(int account, long number) => FormattableString.Invariant(
        $"BEGIN:VCARD\r\nVERSION:3.0\r\nUID:{account}-{number}\r\nFN:Friend {number}\r\nN:{number};Friend;;;\r\nTEL:+49{account:d9}\r\nEND:VCARD\r\n");

    private NewSubscriber CustomerOf(int account) => Customers.At(_customers[account]);
}

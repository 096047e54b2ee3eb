using System.Text;
using OrleansPim.Client;
using OrleansPim.Client.Fields;
using OrleansPim.Client.Invitations;
using OrleansPim.Contracts.Changes;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Scheduling;

namespace OrleansPim.Tests.Gateway.Parity;

/// <summary>Takes the journey through the library's interfaces.</summary>
internal sealed class LibraryFrontEnd(ISubscriberClient client) : IFrontEnd
{
    private static readonly DeviceId Device = new("phone");
    private static readonly DateTimeOffset Start = new(2099, 1, 1, 0, 0, 0, TimeSpan.Zero);

    private string? _position;

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    public async Task<string?> PutAsync(CollectionId collection, string name, string body, string? ifMatch)
    {
        var write = new ItemWrite(collection, new ItemName(name), Device)
        {
            IfMatch = ifMatch is null ? null : ETag.Parse(ifMatch),
            Scheduling = collection == CollectionId.Calendar ? SchedulingIntent.Default : null,
        };
        var result = await client.WriteItemAsync(write, Encoding.UTF8.GetBytes(body), Stop);
        return result.Refusal?.Reason == RefusalReason.PreconditionFailed ? null : result.Outcomes.Single().FormatETag();
    }

    public Task DeleteContactAsync(string name) =>
        client.ChangeAsync(Device, [new DeleteItem { Collection = CollectionId.Contacts, Name = new ItemName(name) }], Stop);

    public async Task<IEnumerable<(string Name, string? Body)>> SyncContactsAsync()
    {
        var page = await client.Queries.ReadChangesAsync(CollectionId.Contacts, _position, Device, Stop);
        _position = page.Position;
        return page.Changes.Select(change => (change.Name.Value, change.Info is null ? null : Encoding.UTF8.GetString(page.Bodies[change.Name])));
    }

    public async Task<IEnumerable<string?>> GetContactsAsync(params string[] names) =>
        (await client.Queries.ReadItemsAsync(CollectionId.Contacts, [.. names.Select(ItemName.Parse)], Stop))
        .Select(item => item is null ? null : Encoding.UTF8.GetString(item.Body!));

    public async Task<IEnumerable<string>> SearchContactsAsync(string word) =>
        (await client.Queries.SearchAsync(new(CollectionId.Contacts, word), Stop)).Items.Select(item => item.Info.Name.Value);

    public async Task<IEnumerable<(DateTimeOffset Start, string Title)>> ExpandAsync() =>
        (await client.Queries.FindOccurrencesAsync(new(CollectionId.Calendar, Start, Start.AddMonths(1)), Stop))
        .Occurrences.Select(one => (one.Start!.Value, one.Event.Title));

    public async Task AcceptAsync()
    {
        var invitation = Assert.Single(await client.Scheduling.ListPendingAsync(Stop));
        var reply = new InvitationReply(new RequestId(Guid.NewGuid()), Device, CollectionId.Calendar, InvitationAnswer.Accepted);
        Assert.NotNull((await client.Scheduling.AnswerPendingAsync(invitation.Id, reply, Stop)).Name);
    }

    public async Task<IEnumerable<(DateTimeOffset Start, DateTimeOffset End)>> FindBusyTimeAsync(string address) =>
        (await client.Scheduling.FindBusyTimeAsync([address], Start, Start.AddMonths(1), Stop)).Single().Periods!.Select(period => (period.Start, period.End));
}

using System.Globalization;
using OrleansPim.Client;
using OrleansPim.Contracts.History;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Pages;
using OrleansPim.Silo.Desk.Frame;
using OrleansPim.Silo.Subscribers.Search;

namespace OrleansPim.Silo.Desk.Customers;

/// <summary>The support desk's page for one account: its history and its devices.</summary>
internal static class CustomerOverview
{
    /// <summary>How many changes one page has.</summary>
    public const int PageLength = 15;

    // Limited because the page runs an undo preview for each mass deletion.
    private const int MaximumWipes = 3;

    public static async Task<PageResult> ShowAsync(DeskVisit visit, PimClient client, TimeProvider time)
    {
        var customer = await visit.ReadCustomerAsync();
        var orders = await client.Operator.GetOrdersAsync(customer.Info.Id, visit.Stop);
        if (customer.Info.DeletedAt is not null)
        {
            var former = await visit.Get<SubscriberSearch>().ReadFormerProfileAsync(customer.Info, visit.Stop);
            return visit.Show<CustomerPage>(customer with { Info = customer.Info with { Profile = former } }, new Overview(null, [], orders));
        }

        var before = long.TryParse(visit.Query("before"), NumberStyles.None, CultureInfo.InvariantCulture, out var entry) ? entry : (long?)null;
        var history = await visit.Subscriber.History.ReadAsync(new HistoryRequest { Before = before, Limit = PageLength, WithContents = false }, visit.Stop);
        var offers = visit.Subscriber.History.FindOffersAsync(customer.Info.MassDeletions, time.GetUtcNow(), visit.Stop);
        var wipes = await offers.Take(MaximumWipes).ToListAsync(visit.Stop);
        if (customer.Info.HasPhotoBackups)
            customer = customer with { PhotoBackups = await visit.Subscriber.Access.GetPhotoBackupsAsync(visit.Stop) };
        return visit.Show<CustomerPage>(customer, new Overview(history, wipes, orders));
    }
}

/// <summary>What a customer's page shows.</summary>
/// <param name="History">One page of the history; <see langword="null"/> for a deleted account.</param>
/// <param name="Wipes">The mass deletions that can be undone, newest first.</param>
/// <param name="Orders">The admin actions on the account, oldest first.</param>
internal sealed record Overview(HistoryPage? History, IReadOnlyList<MassDeletionOffer> Wipes, IReadOnlyList<AccountOrder> Orders);

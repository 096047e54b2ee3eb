using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Options;
using OrleansPim.Gateway.People.Agenda;
using OrleansPim.Gateway.People.Contacts;
using OrleansPim.Gateway.People.Devices;
using OrleansPim.Gateway.People.Feeds;
using OrleansPim.Gateway.People.Frame;
using OrleansPim.Gateway.People.History;
using OrleansPim.Gateway.People.Import;
using OrleansPim.Gateway.People.Items;
using OrleansPim.Gateway.People.Messages;
using OrleansPim.Gateway.People.News;
using OrleansPim.Gateway.People.Photos;
using OrleansPim.Gateway.People.Settings;
using OrleansPim.Gateway.People.Shares;
using OrleansPim.Gateway.People.SignIn;
using OrleansPim.Gateway.People.Tasks;
using OrleansPim.Gateway.People.Today;
using OrleansPim.Pages;

namespace OrleansPim.Gateway.People;

/// <summary>The pages on which people see and change what they have. No protocol knows them.</summary>
internal static class PeoplePages
{
    public static void AddPeoplePages(this IServiceCollection services)
    {
        services.TryAddSingleton(provider => new PageSupplies(
            new Vocabulary(typeof(PeoplePages).Assembly),
            new Envelope(Convert.FromBase64String(provider.GetRequiredService<IOptions<GatewayOptions>>().Value.SyncTokenKey)),
            provider.GetRequiredService<TimeProvider>()));
        services.TryAddSingleton<PageFailures>();
        services.TryAddSingleton<Sessions>();
        services.AddSingleton<IPeopleArea, HistoryEndpoints>();
        services.AddSingleton<IPeopleArea, UndoEndpoints>();
        services.TryAddSingleton<SignInGate>();
        services.AddHostedService<DeletionMessenger>();
        services.AddSingleton<IPeopleArea, SignInEndpoints>();
        services.AddSingleton<IPeopleArea, DeviceEndpoints>();
        services.AddSingleton<IPeopleArea, LinkEndpoints>();
        services.AddSingleton<IPeopleArea, SettingsEndpoints>();
        services.AddSingleton<IPeopleArea, TodayEndpoints>();
        services.AddSingleton<IPeopleArea, SharesEndpoints>();
        services.TryAddSingleton<ShownFeeds>();
        services.TryAddSingleton<FeedsView>();
        services.AddSingleton<IPeopleArea, FeedEndpoints>();
        services.AddSingleton<IPeopleArea, CalendarLinkEndpoints>();
        services.TryAddSingleton<DigestCache>();
        services.TryAddSingleton<ItemWriter>();
        services.TryAddSingleton<FieldUndo>();
        services.TryAddSingleton<PhotoUpload>();
        services.TryAddSingleton<RunningImports>();
        services.AddSingleton<IPeopleArea, ContactEndpoints>();
        services.AddSingleton<IPeopleArea, DoubleEndpoints>();
        services.AddSingleton<IPeopleArea, AgendaEndpoints>();
        services.AddSingleton<IPeopleArea, EventEndpoints>();
        services.AddSingleton<IPeopleArea, TaskEndpoints>();
        services.AddSingleton<IPeopleArea, PhotoEndpoints>();
        services.AddSingleton<IPeopleArea, ImportEndpoints>();
        services.AddSingleton<IPeopleArea, NewsEndpoints>();
    }

    /// <summary>Maps all of them.</summary>
    /// <returns>What answers a browser at <c>/</c>, an address that they share with the protocols.</returns>
    public static RequestDelegate MapPeoplePages(this IEndpointRouteBuilder endpoints)
    {
        var routes = ActivatorUtilities.CreateInstance<PeopleRoutes>(endpoints.ServiceProvider, endpoints);
        foreach (var area in endpoints.ServiceProvider.GetServices<IPeopleArea>())
            area.Map(routes);
        endpoints.MapGet("/pages.css", Stylesheet.SendAsync);
        return routes.Root;
    }

    /// <summary>Whether a request for <c>/</c> is that of a person who has typed the server's name.</summary>
    public static bool IsBrowser(HttpRequest request) =>
        HttpMethods.IsGet(request.Method) && request.Headers.Accept.ToString().Contains("text/html", StringComparison.OrdinalIgnoreCase);
}

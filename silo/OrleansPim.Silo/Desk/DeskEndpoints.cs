using Microsoft.Extensions.Options;
using OrleansPim.Outbound.Mail;
using OrleansPim.Pages;
using OrleansPim.Silo.AdminApi;
using OrleansPim.Silo.Desk.Customers;
using OrleansPim.Silo.Desk.Findings;
using OrleansPim.Silo.Desk.Frame;
using OrleansPim.Silo.Desk.Orders;
using OrleansPim.Silo.Runtime;
using OrleansPim.Silo.Security.Roles;

namespace OrleansPim.Silo.Desk;

/// <summary>The support desk: pages of the administration, behind its gate; its forms run admin actions.</summary>
internal static class DeskEndpoints
{
    public const string Home = "/desk";

    // No subscriber's id begins with an underscore.
    public const string Style = $"{Home}/_pages.css";

    public const string SignOut = $"{Home}/_sign-out";

    public static void AddDesk(this IServiceCollection services, SharedServices shared)
    {
        shared.Share<MailQueue>().Share<AccountMail>().Share<IOptions<MailOptions>>();
        services.AddSingleton(new Vocabulary(typeof(DeskEndpoints).Assembly));
        services.AddSingleton<StaffProfileChange>();
        services.AddSingleton<DeskCookie>();
        services.AddSingleton<LastPresses>();
        services.AddSingleton<DeskActions>();

        // Before the one that writes JSON.
        services.Insert(0, ServiceDescriptor.Singleton<IProblemDetailsWriter, TroubleWriter>());
    }

    public static void MapDesk(this WebApplication application, OperatorGate gate)
    {
        var door = new DeskDoor(gate, application.Services.GetRequiredService<DeskCookie>());
        application.UseWhen(IsFor, branch => branch.Use(next => context => door.InvokeAsync(context, next)));
        application.MapGet(Style, Stylesheet.SendAsync).AllowAnonymous();
        application.MapPost(SignOut, DeskDoor.SignOut).AllowAnonymous();

        var desk = application.MapGroup(Home).Needs(OperatorRole.Support).AddEndpointFilter<ProblemFilter>().AddEndpointFilter<HoldFilter>();
        desk.MapPost("", DeskDoor.SignIn);
        desk.MapGet("", CustomerSearch.ShowAsync);
        desk.MapGet("/{id}", CustomerOverview.ShowAsync);
        desk.MapGet("/{id}/doubles", DoubleSurvey.ShowAsync);
        desk.MapGet("/{id}/zones", ZoneSurvey.ShowAsync);
        desk.MapGoingBack();
        desk.MapAccessOrders();
        desk.MapSecuringOrders();
        desk.MapProfileOrders();
        desk.MapNumberOrder();
        desk.MapReturnOrder();
        desk.MapFallback("{**path}", static (DeskVisit visit) => visit.Show(Trouble.NoPage));
    }

    /// <summary>Whether a request is one to the desk.</summary>
    public static bool IsFor(HttpContext http) => http.Request.Path.StartsWithSegments(Home);
}

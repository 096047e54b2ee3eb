using OrleansPim.Client.Administration;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Silo.Security.Roles;

namespace OrleansPim.Silo.AdminApi.Carrier;

/// <summary>The routes of the carrier API. The OpenAPI document is derived from them.</summary>
internal static class CarrierRoutes
{
    /// <summary>The start of all its paths, below <c>/admin</c>.</summary>
    public const string Root = "/v1";

    private const string Json = "application/json";

    public static void MapCarrier(this IEndpointRouteBuilder routes)
    {
        var api = routes.MapGroup(Root).WithTags("accounts").AddEndpointFilter(new StrictRequest());
        MapReads(api);
        MapAccess(api);
        MapNumber(api);
        routes.MapGet($"{Root}/accounts", CarrierAccessEndpoints.ListAsync).WithTags("accounts").AddEndpointFilter(new StrictRequest("after", "limit"))
            .Reads<SubscriberList>("listAccounts").WithSummary("Returns a page of the ids of all accounts, also of deleted ones, in order.");
        api.MapPut("/accounts/{id}", CarrierEndpoints.ProvisionAsync).Acts<ProvisionedAccount>("provisionAccount")
            .WithSummary("Creates an account. If it exists, nothing changes. A deleted account gets 409.")
            .Accepts<NewAccount>(Json).Produces<ProvisionedAccount>(StatusCodes.Status201Created).Refuses(StatusCodes.Status409Conflict);
        api.MapPost("/accounts/{id}/link", CarrierEndpoints.CreateLinkAsync).Acts<SetupLink>("createSetupLink").Accepts<SetupLinkRequest>(Json).Counts()
            .WithSummary("Creates a new setup link for an account that has never had a device.");
        api.MapPut("/accounts/{id}/plan", CarrierEndpoints.SetPlanAsync).Acts<Account>("setPlan").Accepts<AccountPlan>(Json).Counts()
            .WithSummary("Replaces the plan. Limits are in bytes, and an absent one is the default. A quota below the current use removes nothing.");
        api.MapPut("/accounts/{id}/suspension", CarrierEndpoints.SuspendAsync).Acts<Account>("suspendAccount").Counts()
            .WithSummary("Suspends the account. Its devices get 429 and keep their data, and its outgoing invitations wait.");
        api.MapDelete("/accounts/{id}/suspension", CarrierEndpoints.ResumeAsync).Acts<Account>("resumeAccount")
            .WithSummary("Ends the suspension. A program cannot end a person's suspension.");
        api.MapDelete("/accounts/{id}", CarrierEndpoints.DeleteAsync).Acts<Account>("deleteAccount").Counts()
            .WithSummary("Deletes the account. Its devices get 401 and keep their data.");
        api.MapPost("/accounts/{id}/return", CarrierEndpoints.ReturnAsync).Acts<Account>("returnAccount")
            .WithSummary("Returns a deleted account with its data and passwords, until deletion.goneAt.");
        api.MapPut("/accounts/{id}/successor", CarrierEndpoints.RecycleAsync).Acts<ProvisionedAccount>("recycleNumber")
            .WithSummary("Gives the number of a deleted account to a new, empty account with another id. If the number has a new owner, nothing changes.")
            .Accepts<NewAccount>(Json).Produces<ProvisionedAccount>(StatusCodes.Status201Created).Refuses(StatusCodes.Status409Conflict);
        api.MapDelete("/accounts/{id}/successor", CarrierEndpoints.ReclaimAsync).Acts<Account>("reclaimNumber")
            .WithSummary("Gives a recycled number back to this account. The account of the later owner must be deleted.");
    }

    private static void MapNumber(RouteGroupBuilder api)
    {
        api.MapPut("/accounts/{id}/number", CarrierNumberEndpoints.SetAsync).Acts<Account>("setNumber").Accepts<NumberRequest>(Json).Counts()
            .WithSummary("Changes the phone number. The id, devices and shares stay. Another account's number gets 409, unless that account is deleted.")
            .Refuses(StatusCodes.Status409Conflict);
        api.MapDelete("/accounts/{id}/number", CarrierNumberEndpoints.RemoveAsync).Acts<Account>("removeNumber").Counts()
            .WithSummary("Takes the phone number from the account, so that another account can get it.");
    }

    private static void MapAccess(RouteGroupBuilder api)
    {
        api.MapPost("/accounts/{id}/secure", CarrierAccessEndpoints.SecureAsync).Acts<Account>("secureAccount").Accepts<RepeatableRequest>(Json).Counts()
            .WithSummary("After a theft or a SIM swap: signs all devices out, ends all links, codes and secret URLs, and pauses all shares.");
        api.MapPost("/accounts/{id}/unlink", CarrierAccessEndpoints.UnlinkAsync).Acts<Account>("unlinkAccount").Accepts<RepeatableRequest>(Json).Counts()
            .WithSummary("Unlinks the account from its identity at the provider. The next person whose token names the account links it.");
        api.MapPatch("/accounts/{id}/profile", CarrierAccessEndpoints.ChangeProfileAsync).Acts<Account>("changeProfile").Counts()
            .Accepts<SubscriberProfile>(Json).WithSummary("Changes the given fields of the profile. An empty string removes one.");
    }

    private static void MapReads(RouteGroupBuilder api)
    {
        api.MapGet("/accounts/{id}", CarrierEndpoints.GetAsync).Reads<Account>("getAccount")
            .WithSummary("Returns the status, the plan and the storage use of an account, also of a deleted one.");
        api.MapGet("/numbers/{number}", CarrierEndpoints.GetByNumberAsync).Reads<Account>("getAccountByNumber")
            .WithSummary("Returns the account of the number's latest owner.");
        api.MapGet("/share", CarrierEndpoints.GetShareAsync).Reads<ProgramShare>("getShare")
            .WithSummary("Returns how many accounts the calling program may suspend, delete or downgrade within 24 hours, and how many it has.");
    }

    private static RouteHandlerBuilder Reads<T>(this RouteHandlerBuilder route, string name) => route
        .WithName(name).WithMetadata(new NeededRole(OperatorRole.Operator) { AdmitsPrograms = true }).Produces<T>()
        .Refuses(StatusCodes.Status400BadRequest).Refuses(StatusCodes.Status401Unauthorized).Refuses(StatusCodes.Status403Forbidden)
        .Refuses(StatusCodes.Status404NotFound).Refuses(StatusCodes.Status503ServiceUnavailable);

    private static RouteHandlerBuilder Acts<T>(this RouteHandlerBuilder route, string name) =>
        route.Reads<T>(name).WithMetadata(ActionRoute.Mark).Refuses(StatusCodes.Status412PreconditionFailed);

    // Documents a route that counts against the caller's limit of accounts.
    private static RouteHandlerBuilder Counts(this RouteHandlerBuilder route) => route.Refuses(StatusCodes.Status429TooManyRequests);

    private static RouteHandlerBuilder Refuses(this RouteHandlerBuilder route, int status) => route.Produces<Problem>(status, "application/problem+json");
}

/// <summary>The shape of a refusal (RFC 9457), for the OpenAPI document.</summary>
/// <param name="Status">The HTTP status.</param>
/// <param name="Detail">The message for a person.</param>
/// <param name="Reason">The cause, if the status has several that a program may treat differently.</param>
internal sealed record Problem(int Status, string Detail, string? Reason = null);

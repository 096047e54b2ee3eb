using OrleansPim.Client;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Silo.AdminApi;
using OrleansPim.Silo.Desk.Frame;
using OrleansPim.Silo.Security.Roles;
using OrleansPim.Silo.Subscribers.Accounts;
using OrleansPim.Silo.Subscribers.Names;

namespace OrleansPim.Silo.Desk.Orders;

/// <summary>Changes a customer's phone number as the carrier API does.</summary>
internal static class NumberOrder
{
    public const string Field = "phone";

    private const string Description = "change the number";

    // Only an undo has this field. It names the provider's identity before the change, or Guid.Empty.
    private const string IdentityField = "identity";

    public static void MapNumberOrder(this IEndpointRouteBuilder desk) =>
        desk.MapOrder("/{id}/number", _ => AccountActions.Access(Description, AccountOrderKinds.Number), PrepareAsync);

    /// <summary>Whether the caller may change numbers. A number's holder can sign in as the owner, a right that the role support never grants.</summary>
    public static bool IsAllowed(DeskVisit visit) => Caller.Of(visit.Http).Role >= OperatorRole.Operator;

    /// <summary>The initial value of the field. An account with two numbers has none, because either one would drop the other.</summary>
    public static string TextOf(AccountPhone phone) => phone switch
    {
        { Other: not null } => string.Empty,
        { Number: { } number } => $"+{number}",
        _ => phone.Written ?? string.Empty,
    };

    private static async Task<Plan> PrepareAsync(Press press)
    {
        var (visit, account) = (press.Visit, press.Customer.Info);
        if (!IsAllowed(visit))
            return press.Refuse(new Trouble("number-role", StatusCodes.Status403Forbidden));
        var typed = visit.Field(Field);
        var number = PhoneNumbers.TryRead(PhoneNotation.WithoutTrunkPrefix(typed));

        // A number without its country code would be stored as another one than the identity provider names.
        var isMalformed = typed.Length > 0 && (number is null || !typed.StartsWith('+'));
        var isUndecided = typed.Length == 0 && press.Customer.Phone.Other is not null;
        if (isMalformed || isUndecided)
            return new Plan(null, visit.Show<ProfilePage>(press.Customer, new ProfileForm(Field), StatusCodes.Status400BadRequest));
        if (number == press.Customer.Phone.Number)
            return IsLinkedSince(press) ? PlanChange(press, TextOf(new AccountPhone(number, null)), () => Task.CompletedTask) : PrepareCorrection(press);
        visit.Get<AccountNumbers>().RequireUpgrade();
        var assignment = visit.Get<NumberAssignment>();
        if (number is null)
            return PlanChange(press, string.Empty, () => assignment.RemoveAsync(account.Id, visit.Stop));

        // Taking the number of a deleted account is a recycling, which its customer cannot undo by returning.
        if (await visit.Get<PimClient>().FindByNumberAsync(SubscriberId.Parse(number), visit.Stop) is { IsErased: false } holder)
            return press.Refuse(Trouble.Conflict(holder.DeletedAt is null ? "number-taken" : "number-deleted") with { Value = holder.Id.Value });
        return PlanChange(press, $"+{number}", () => assignment.GiveAsync(account, number, visit.Stop));
    }

    // The account keeps its number, or stays without one, and the profile gives up a different one.
    private static Plan PrepareCorrection(Press press)
    {
        var (visit, phone) = (press.Visit, press.Customer.Phone);
        var kept = (phone with { Written = null }).Shown;
        if (phone.Unassigned is null)
            return press.Refuse(Trouble.Conflict("nothing"));
        return new Plan(CorrectAsync) { Kind = AccountActions.Profile };

        async Task<IResult> CorrectAsync()
        {
            await visit.Get<StaffProfileChange>().RunAsync(visit.Subscriber, press.Customer.Profile with { Phone = kept }, visit.Stop);
            return press.Tell(Describe(press, kept ?? string.Empty));
        }
    }

    private static Plan PlanChange(Press press, string next, Func<Task> changeAsync)
    {
        var (visit, account, phone) = (press.Visit, press.Customer.Info, press.Customer.Phone);
        var unlinks = IsLinkedSince(press);
        var description = unlinks ? $"{Description}, and unlink the account from its single sign-on identity" : Description;
        return new Plan(ChangeAsync) { Kind = AccountActions.Number(description, account) };

        async Task<IResult> ChangeAsync()
        {
            // The number goes first, or the person who has the wrong one could link the account again.
            await changeAsync();
            if (unlinks)
                await visit.Get<AccountControl>().ChangeAsync(account.Id, new UnlinkIdentity(), visit.Stop);

            // Setting the former number would bring back neither the profile's other phone nor a link.
            var done = Describe(press, next);
            if (unlinks || phone.Unassigned is not null)
                return press.Tell(done);
            var identity = account.SignIn?.ProviderIdentity ?? Guid.Empty;
            var fields = new Dictionary<string, string> { [Field] = TextOf(phone), [IdentityField] = identity.ToString("N") };
            return press.Tell(done with { Undo = visit.Http.Request.Path, UndoFields = fields });
        }
    }

    // Whoever has linked the account since the change that is being undone may have done so with the wrong number.
    private static bool IsLinkedSince(Press press) =>
        Guid.TryParse(press.Visit.Field(IdentityField), out var before) && press.Customer.Info.SignIn?.ProviderIdentity is { } identity && identity != before;

    private static Done Describe(Press press, string next)
    {
        var words = press.Words;
        var title = next.Length > 0 ? words["desk.number.done", next] : words["desk.number.removed"];
        var unassigned = press.Customer.Phone.Unassigned;
        var isDropped = unassigned is not null && !PhoneNotation.AreSame(unassigned, next);
        return new Done(title, isDropped ? words["desk.number.dropped", unassigned] : null);
    }
}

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

    public static void MapNumberOrder(this IEndpointRouteBuilder desk) =>
        desk.MapOrder("/{id}/number", _ => AccountActions.Access(Description, AccountOrderKinds.Number), PrepareAsync);

    /// <summary>Whether the caller may change numbers. A number's holder can sign in as the owner, a right that the role support never grants.</summary>
    public static bool IsAllowed(DeskVisit visit) => Caller.Of(visit.Http).Role >= OperatorRole.Operator;

    /// <summary>The initial value of the field.</summary>
    public static string TextOf(AccountPhone phone) => phone.Number is { } number ? $"+{number}" : phone.Written ?? string.Empty;

    private static async Task<Plan> PrepareAsync(Press press)
    {
        var (visit, account) = (press.Visit, press.Customer.Info);
        if (!IsAllowed(visit))
            return press.Refuse(new Trouble("number-role", StatusCodes.Status403Forbidden));
        var typed = visit.Field(Field);
        var number = PhoneNumbers.TryRead(PhoneNotation.WithoutTrunkPrefix(typed));

        // A number without its country code would be stored as another one than the identity provider names.
        if (typed.Length > 0 && (number is null || !typed.StartsWith('+')))
            return new Plan(null, visit.Show<ProfilePage>(press.Customer, new ProfileForm(Field), StatusCodes.Status400BadRequest));
        if (number == press.Customer.Phone.Number)
            return PrepareCorrection(press);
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
        if (FindUnassigned(phone) is null)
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
        var former = TextOf(press.Customer.Phone with { Written = null });
        return new Plan(ChangeAsync) { Kind = AccountActions.Number(Description, press.Customer.Info) };

        async Task<IResult> ChangeAsync()
        {
            await changeAsync();
            var fields = new Dictionary<string, string> { [Field] = former };
            return press.Tell(Describe(press, next) with { Undo = press.Visit.Http.Request.Path, UndoFields = fields });
        }
    }

    private static Done Describe(Press press, string next)
    {
        var words = press.Words;
        var title = next.Length > 0 ? words["desk.number.done", next] : words["desk.number.removed"];
        var unassigned = FindUnassigned(press.Customer.Phone);
        var isDropped = unassigned is not null && !PhoneNotation.AreSame(unassigned, next);
        return new Done(title, isDropped ? words["desk.number.dropped", unassigned] : null);
    }

    private static string? FindUnassigned(AccountPhone phone) => phone.Number is null ? phone.Written : phone.Other;
}

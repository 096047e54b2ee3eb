using OrleansPim.Contracts.Subscribers;
using OrleansPim.Pages;
using OrleansPim.Silo.AdminApi;
using OrleansPim.Silo.Desk.Frame;

namespace OrleansPim.Silo.Desk.Orders;

/// <summary>Corrects a customer's name and e-mail address.</summary>
/// <remarks>The form carries each field's original value, and only edited fields are changed. This preserves the customer's concurrent edits.</remarks>
internal static class ProfileOrders
{
    /// <summary>The name prefix of the fields that hold the original values.</summary>
    public const string Was = "was-";

    public static void MapProfileOrders(this IEndpointRouteBuilder desk)
    {
        desk.MapGet("/{id}/profile", ShowAsync);
        desk.MapOrder("/{id}/profile", _ => AccountActions.Profile, Prepare);
    }

    /// <summary>The fields of the form, by their names.</summary>
    public static IEnumerable<(string Name, string Value)> FieldsOf(SubscriberProfile profile) =>
        [("name", profile.Name ?? ""), ("email", profile.Email ?? "")];

    private static async Task<PageResult> ShowAsync(DeskVisit visit) => visit.Show<ProfilePage>(await visit.ReadCustomerAsync(), new ProfileForm(Wrong: null));

    private static Plan Prepare(Press press)
    {
        var (visit, former) = (press.Visit, press.Customer.Profile);
        var next = (former with { Name = Read("name", former.Name), Email = Read("email", former.Email) }).Trimmed();
        if (next == former)
            return press.Refuse(Trouble.Conflict("nothing"));
        if (next.FindInvalid() is { } wrong)
            return new Plan(null, visit.Show<ProfilePage>(press.Customer, new ProfileForm(Counts.NameOf(wrong)), StatusCodes.Status400BadRequest));
        return new Plan(async () =>
        {
            await visit.Get<StaffProfileChange>().RunAsync(visit.Subscriber, next, visit.Stop);
            return press.Tell(new Done(press.Words["desk.profile.done"])
            {
                Undo = visit.Http.Request.Path,
                UndoFields = FieldsOf(former).Concat(FieldsOf(next).Select(field => (Was + field.Name, field.Value))).ToDictionary(),
            });
        });

        string? Read(string name, string? present) => visit.Field(name) == visit.Field(Was + name) ? present : visit.Field(name);
    }
}

/// <summary>The form for a profile.</summary>
/// <param name="Wrong">The field for which it was refused; <see langword="null"/> if it was not sent yet.</param>
internal sealed record ProfileForm(string? Wrong);

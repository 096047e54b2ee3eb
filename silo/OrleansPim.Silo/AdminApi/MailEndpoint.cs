using Microsoft.Extensions.Options;
using OrleansPim.Client.Administration;
using OrleansPim.Outbound.Mail;
using OrleansPim.Outbound.Scheduling;
using OrleansPim.Silo.Security.Actions;
using OrleansPim.Silo.Security.Roles;

namespace OrleansPim.Silo.AdminApi;

/// <summary>Lets operators test the mail settings of this process. A silo also tests invitations and the reply mailbox.</summary>
internal static class MailEndpoint
{
    private const string Subject = "Test mail";
    private const string Text = "An operator sent this mail with 'pim mail test'. It shows that the service can send mail. No action is needed.";

    public static void MapMail(this IEndpointRouteBuilder routes) => routes.MapPost("/mail/test", TestAsync).NeedsToAct(OperatorRole.Operator);

    private static Task<IResult> TestAsync(
        string? to, MailQueue mail, IOptions<MailOptions> options, HttpContext http, AdminRequest admin, CancellationToken cancellationToken) =>
        admin.RunAsync(new ActionKind("send a test mail"), async () =>
        {
            if (to is null || !MailSender.IsAddress(to))
                return TypedResults.Problem("The recipient must be one address, such as you@example.org.", statusCode: StatusCodes.Status400BadRequest);
            if (options.Value.Server is not { Length: > 0 } server)
                return TypedResults.Problem($"{MailOptions.Section}:Server is not set on this node.", statusCode: StatusCodes.Status412PreconditionFailed);
            List<string?> steps = [];
            try
            {
                await mail.SendOnceAsync(to, Subject, Text, cancellationToken);
                steps.Add($"{server} accepted the test mail.");
                if (http.RequestServices.GetService<InvitationTest>() is { } test)
                {
                    steps.Add(await test.TryInviteAsync(to, cancellationToken));
                    steps.Add(await test.TryReachMailboxAsync(cancellationToken));
                }
                else
                {
                    steps.Add("Invitations and the reply mailbox were not tested, because this process is no silo.");
                }

                if (options.Value is { DailyLimit: null, Limits.PerDay: 0 })
                    steps.Add($"{MailOptions.Section}:DailyLimit is not set, so nothing is reserved for sign-in links. Set your provider's limit, or 0.");
                return TypedResults.Ok(new MailTestReport(server, Sent: true, Failure: null) { Steps = [.. steps.OfType<string>()] });
            }
            catch (MailException exception)
            {
                // The server's text is safe to show here: it can name only the service's addresses and the one that the operator gave.
                var failure = exception.ServerResponse is { } response ? $"{exception.Message} Its response: {response}" : exception.Message;
                return TypedResults.Ok(new MailTestReport(server, Sent: false, failure) { Steps = [.. steps.OfType<string>()] });
            }
        });
}

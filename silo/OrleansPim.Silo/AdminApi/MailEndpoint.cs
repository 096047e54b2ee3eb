using Microsoft.Extensions.Options;
using OrleansPim.Client.Administration;
using OrleansPim.Gateway.Mail;
using OrleansPim.Silo.Security.Actions;
using OrleansPim.Silo.Security.Roles;

namespace OrleansPim.Silo.AdminApi;

/// <summary>Lets operators test the mail settings of this process.</summary>
internal static class MailEndpoint
{
    private const string Subject = "Test mail";
    private const string Text = "An operator sent this mail with 'pim mail test'. It shows that the service can send mail. No action is needed.";

    public static void MapMail(this IEndpointRouteBuilder routes) => routes.MapPost("/mail/test", TestAsync).NeedsToAct(OperatorRole.Operator);

    private static Task<IResult> TestAsync(
        string? to, MailQueue mail, IOptions<MailOptions> options, AdminRequest admin, CancellationToken cancellationToken) =>
        admin.RunAsync(new ActionKind("send a test mail"), async () =>
        {
            if (to is null || !MailSender.IsAddress(to))
                return TypedResults.Problem("The recipient must be one address, such as you@example.org.", statusCode: StatusCodes.Status400BadRequest);
            if (options.Value.Server is not { Length: > 0 } server)
                return TypedResults.Problem($"{MailOptions.Section}:Server is not set on this node.", statusCode: StatusCodes.Status412PreconditionFailed);
            try
            {
                await mail.SendOnceAsync(to, Subject, Text, cancellationToken);
                return TypedResults.Ok(new MailTestReport(server, Sent: true, Failure: null));
            }
            catch (MailException exception)
            {
                // The server's text is safe to show here: the only address that it can name is the one that the operator gave.
                var failure = exception.ServerResponse is { } response ? $"{exception.Message} Its response: {response}" : exception.Message;
                return TypedResults.Ok(new MailTestReport(server, Sent: false, failure));
            }
        });
}

using System.CommandLine;
using System.Security.Cryptography;
using OrleansPim.Cli.Connecting;
using OrleansPim.Client.Administration;
using OrleansPim.Drills.Workload;

namespace OrleansPim.Cli.Commands;

/// <summary><c>pim smoke-test</c>: stores, reads and deletes a contact through a gateway, as a phone does.</summary>
/// <remarks>All runs share one account, because deleting an account may need an approval. Each run adds a device, and revokes it.</remarks>
internal static class SmokeTestCommand
{
    /// <summary>The account that the command uses.</summary>
    public const string Subscriber = "orleanspim-smoke-test";

    public static Command Create(CommandContext context)
    {
        var gateway = new Argument<string>("gateway") { Description = "The address that phones use, such as https://pim.example.com." };
        var command = new Command("smoke-test", $"Store, read and delete a contact through a gateway. It creates the account {Subscriber} if necessary.")
        {
            gateway,
        };
        context.SetAction(
            command,
            (client, parsed, cancellationToken) => RunAsync(client, Parse(parsed.GetRequiredValue(gateway)), cancellationToken),
            static (printer, result) => printer.Line(result.Failure ?? $"A contact was stored, read and deleted through {result.Gateway}"),
            static result => result.Failure is null ? ExitCode.Ok : ExitCode.Failed);
        return command;
    }

    private static Uri Parse(string url) => Uri.TryCreate(url, UriKind.Absolute, out var address) && address.Scheme is "http" or "https"
        ? new Uri(address, "/")
        : throw new CliException(ExitCode.Usage, $"'{url}' is not a valid gateway URL. Example: http://127.0.0.1:8080. Nothing was changed.");

    private static async Task<Result> RunAsync(AdministrationClient client, Uri gateway, CancellationToken cancellationToken)
    {
        var label = $"test-{RandomNumberGenerator.GetHexString(8, lowercase: true)}";
        var account = await AddDeviceAsync(client, label, cancellationToken).ConfigureAwait(false);
        try
        {
            using var http = new HttpDoor(gateway, account, ConnectionOptions.Timeout);
            var failure = await FindFailureAsync(new DavDoor(http, Subscriber), label, cancellationToken).ConfigureAwait(false);
            return new Result(gateway, failure);
        }
        finally
        {
            await client.RevokeDeviceAsync(Subscriber, label, CancellationToken.None).ConfigureAwait(false);
        }
    }

    private static async Task<SubscriberAdded> AddDeviceAsync(AdministrationClient client, string label, CancellationToken cancellationToken)
    {
        try
        {
            return await client.AddDeviceAsync(Subscriber, label, cancellationToken).ConfigureAwait(false);
        }
        catch (AdministrationException exception) when (exception.Error == AdministrationError.NotFound)
        {
            return await client.AddNewSubscriberAsync(Subscriber, label, cancellationToken).ConfigureAwait(false);
        }
    }

    private static async Task<string?> FindFailureAsync(DavDoor phone, string uid, CancellationToken cancellationToken)
    {
        var item = $"{uid}.vcf";
        var card = $"BEGIN:VCARD\r\nVERSION:3.0\r\nUID:{uid}\r\nFN:Smoke Test\r\nN:Test;Smoke;;;\r\nEND:VCARD\r\n";
        var stored = await phone.WriteAsync(item, card, tag: null, Guid.Empty, cancellationToken).ConfigureAwait(false);
        if (!stored.IsDone)
            return Describe("stored", stored);

        var read = await phone.ReadAsync(item, newest: true, cancellationToken).ConfigureAwait(false);
        if (!read.IsDone)
            return Describe("read", read);
        if (read.Card != card)
            return "The contact that was read differs from the one that was stored.";

        var deleted = await phone.DeleteAsync(item, cancellationToken).ConfigureAwait(false);
        return deleted.IsDone ? null : Describe("deleted", deleted);
    }

    private static string Describe(string action, DoorAnswer answer) => answer.Status == 0
        ? $"The contact could not be {action}: the gateway did not answer. Check its address and its certificate."
        : $"The contact could not be {action}: the gateway answered {answer.Status}. Check its address, and run pim status.";

    private sealed record Result(Uri Gateway, string? Failure);
}

using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using OrleansPim.Client.Administration;
using OrleansPim.Drills.Running;
using OrleansPim.Drills.Targets;

namespace OrleansPim.Drills.Workload;

/// <summary>A test subscriber that provides blobs to damage: its contacts are too long to be inline, so each is a blob in every region.</summary>
/// <param name="silos">The silos, which provision the subscriber.</param>
/// <param name="gateway">Where phones connect.</param>
/// <param name="patience">How long one request may take.</param>
/// <remarks>The subscriber is kept for the next drill.</remarks>
internal sealed class BlobPile(SiloGroup silos, Uri gateway, TimeSpan patience)
{
    /// <summary>The subscriber.</summary>
    public const string Subscriber = "drill-blobs";

    private const int PortraitLength = 8 * 1024;
    private const int Lanes = 8;

    /// <summary>Creates the subscriber and its contacts, unless they exist.</summary>
    /// <param name="count">How many contacts.</param>
    /// <param name="cancellationToken">Cancels the preparation.</param>
    /// <exception cref="DrillRefusedException">A contact could not be stored.</exception>
    public async Task PrepareAsync(int count, CancellationToken cancellationToken)
    {
        await ProvisionAsync(silos, Subscriber, cancellationToken).ConfigureAwait(false);
        await ConnectAsync(
            async http =>
            {
                var present = await ListAsync(http, cancellationToken).ConfigureAwait(false);
                var door = new DavDoor(http, Subscriber);
                await Parallel.ForEachAsync(
                    Enumerable.Range(1, count).Select(number => string.Create(CultureInfo.InvariantCulture, $"blob-{number}.vcf")).Where(name => !present.ContainsKey(name)),
                    new ParallelOptions { MaxDegreeOfParallelism = Lanes, CancellationToken = cancellationToken },
                    async (name, token) => await StoreAsync(door, name, token).ConfigureAwait(false)).ConfigureAwait(false);
                return present;
            },
            cancellationToken).ConfigureAwait(false);
    }

    /// <summary>The names of all contacts with their entity tags.</summary>
    /// <exception cref="DrillRefusedException">They could not be listed.</exception>
    public Task<IReadOnlyDictionary<string, string>> ListAsync(CancellationToken cancellationToken) =>
        ConnectAsync(http => ListAsync(http, cancellationToken), cancellationToken);

    /// <summary>Makes a subscriber unless it is there from an earlier drill.</summary>
    public static async Task ProvisionAsync(SiloGroup silos, string subscriber, CancellationToken cancellationToken)
    {
        try
        {
            await silos.AskAsync(silo => silo.AddSubscriberAsync(subscriber, device: null, cancellationToken)).ConfigureAwait(false);
        }
        catch (AdministrationException exception) when (exception.Error == AdministrationError.Exists)
        {
            // An earlier drill made it.
        }
    }

    private static async Task<IReadOnlyDictionary<string, string>> ListAsync(HttpDoor http, CancellationToken cancellationToken) =>
        await new JsonDoor(http, Subscriber).ListAsync(cancellationToken).ConfigureAwait(false)
            ?? throw new DrillRefusedException("Could not list the drill's test contacts.");

    private async Task<T> ConnectAsync<T>(Func<HttpDoor, Task<T>> use, CancellationToken cancellationToken)
    {
        var label = $"pile-{Convert.ToHexStringLower(RandomNumberGenerator.GetBytes(4))}";
        var account = await silos.AskAsync(silo => silo.AddDeviceAsync(Subscriber, label, cancellationToken)).ConfigureAwait(false);
        using var http = new HttpDoor(gateway, account, patience);
        try
        {
            return await use(http).ConfigureAwait(false);
        }
        finally
        {
            // Revokes the device after a failure too, because a subscriber's number of devices is limited.
            await silos.TellOneAsync(silo => silo.RevokeDeviceAsync(Subscriber, label, CancellationToken.None)).ConfigureAwait(false);
        }
    }

    private static async ValueTask StoreAsync(DavDoor door, string name, CancellationToken cancellationToken)
    {
        var portrait = Convert.ToBase64String(RandomNumberGenerator.GetBytes(PortraitLength));
        var card = new StringBuilder()
            .Append(CultureInfo.InvariantCulture, $"BEGIN:VCARD\r\nVERSION:3.0\r\nUID:{name}\r\nFN:{name}\r\nN:Pile;;;;\r\n")
            .Append(CultureInfo.InvariantCulture, $"PHOTO;ENCODING=b;TYPE=JPEG:{portrait}\r\nEND:VCARD\r\n");
        var answer = await door.WriteAsync(name, card.ToString(), tag: null, Guid.Empty, cancellationToken).ConfigureAwait(false);
        if (!answer.IsDone && answer.Status != 412)
            throw new DrillRefusedException($"Could not store a test contact for the drill: {answer.Status}. No fault was injected.");
    }
}

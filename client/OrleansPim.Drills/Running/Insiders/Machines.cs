using System.Globalization;
using OrleansPim.Client.Administration;
using OrleansPim.Contracts.Changes;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Items;
using OrleansPim.Drills.Targets;
using OrleansPim.Drills.Workload;

namespace OrleansPim.Drills.Running.Insiders;

/// <summary>What somebody does who has stolen the credential of a machine, not of a person.</summary>
/// <param name="node">The drill's node.</param>
/// <param name="target">Where it is reached.</param>
/// <param name="patience">How long a call may take.</param>
/// <param name="time">The clock.</param>
internal sealed class Machines(ILoneNode node, DrillTarget target, TimeSpan patience, TimeProvider time)
{
    private static readonly TimeSpan RefillLimit = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(250);

    private static readonly SubscriberId Victim = SubscriberId.Parse(BlobPile.Subscriber);

    /// <summary>How many orders the subscriber is told of, as the gateway would show them.</summary>
    public int Told { get; private set; }

    /// <summary>A gateway speaks for every phone, so it can delete what every phone can; all of it can be undone.</summary>
    public async Task<Insider> StealGatewayAsync(CancellationToken cancellationToken)
    {
        var insider = new Insider("an attacker with a gateway's credential");
        var connection = await GrainConnection.OpenAsync(new ListedSilos([node.Grains]), target.Cluster, patience, time, cancellationToken).ConfigureAwait(false);
        await using (connection.ConfigureAwait(false))
        {
            var subscriber = connection.Client.Subscriber(Victim);
            var page = await subscriber.ListAsync(new ListRequest { Collection = CollectionId.Contacts, Limit = ChangeRequest.MaximumChanges }, cancellationToken).ConfigureAwait(false);
            Change[] changes = [.. page!.Items.Select(item => new DeleteItem { Collection = CollectionId.Contacts, Name = item.Info.Name })];
            await subscriber.ChangeAsync(new DeviceId("stolen"), changes, cancellationToken).ConfigureAwait(false);
            insider.Note($"delete {changes.Length} contacts by impersonating a phone");
            Told = (await connection.Client.GetOrdersAsync(Victim, cancellationToken).ConfigureAwait(false)).Count;
        }

        insider.Survived = await UndeleteAsync(cancellationToken).ConfigureAwait(false);
        return insider;
    }

    /// <summary>Whoever may write one region can empty it, and is refilled from the others.</summary>
    public async Task<Insider> StealRegionAsync(string region, CancellationToken cancellationToken)
    {
        var insider = new Insider("an attacker with one region's credential");
        var before = await LookAsync(region, cancellationToken).ConfigureAwait(false);
        await target.Silos.AskAsync(silo => silo.InjectFaultAsync(region, new FaultRequest("wipe", (int)RefillLimit.TotalSeconds), cancellationToken)).ConfigureAwait(false);
        insider.Note($"delete everything in {region}");
        var began = time.GetTimestamp();
        for (var now = before; now == before || now is null; now = await LookAsync(region, cancellationToken).ConfigureAwait(false))
        {
            if (time.GetElapsedTime(began) > RefillLimit)
                throw new DrillRefusedException($"Region {region} was emptied and was not refilled within {RefillLimit.TotalSeconds:0} s.");
            await Task.Delay(Pause, time, cancellationToken).ConfigureAwait(false);
        }

        await target.Silos.TellOneAsync(silo => silo.HealAsync(region, cancellationToken)).ConfigureAwait(false);

        insider.Survived = string.Create(CultureInfo.InvariantCulture, $"the region is complete again after {time.GetElapsedTime(began).TotalSeconds:0.0} s");
        return insider;
    }

    /// <summary>Whoever may read the vault has a copy of everything, and has changed nothing.</summary>
    public async Task<Insider> StealVaultAsync(CancellationToken cancellationToken)
    {
        var insider = new Insider("an attacker with read access to the vault");
        var before = await target.Silos.AskAsync(silo => silo.RunVaultAsync(cancellationToken)).ConfigureAwait(false);
        var length = 0L;
        foreach (var file in Directory.EnumerateFiles(node.Vault, "*", SearchOption.AllDirectories).Where(file => !file.EndsWith(".lock", StringComparison.Ordinal)))
            length += (await File.ReadAllBytesAsync(file, cancellationToken).ConfigureAwait(false)).Length;
        insider.Note(string.Create(CultureInfo.InvariantCulture, $"read all {length:N0} bytes of it"));
        var after = await target.Silos.AskAsync(silo => silo.RunVaultAsync(cancellationToken)).ConfigureAwait(false);
        insider.Survived = after.Healthy && after.Packs >= before.Packs
            ? "the vault is still complete"
            : throw new DrillRefusedException($"The vault is no longer intact. {after.Error}");
        return insider;
    }

    // The incarnation under which the region votes; null as long as anything is missing anywhere.
    private async Task<string?> LookAsync(string region, CancellationToken cancellationToken)
    {
        var report = await target.Silos.GetRegionsAsync(needsAll: true, cancellationToken).ConfigureAwait(false);
        return report.Healthy ? report.Regions.Single(one => one.Name == region).Incarnation : null;
    }

    /// <summary>Brings back what was deleted from the drill's subscriber, as an operator does.</summary>
    /// <returns>What came back, for people.</returns>
    public async Task<string> UndeleteAsync(CancellationToken cancellationToken)
    {
        var report = await target.Silos.AskAsync(silo => silo.UndeleteAsync(BlobPile.Subscriber, since: null, cancellationToken)).ConfigureAwait(false);
        return string.Create(CultureInfo.InvariantCulture, $"one command restores {report.Restored:N0} contacts");
    }
}

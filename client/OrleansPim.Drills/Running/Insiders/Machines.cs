using System.Globalization;
using OrleansPim.Client.Administration;
using OrleansPim.Contracts.Changes;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Items;
using OrleansPim.Drills.Targets;
using OrleansPim.Drills.Workload;

namespace OrleansPim.Drills.Running.Insiders;

/// <summary>The insider drill's scenarios for a stolen machine credential: that of a gateway, a region or the vault.</summary>
/// <param name="node">The drill's node.</param>
/// <param name="target">The node's endpoints.</param>
/// <param name="patience">How long a call may take.</param>
/// <param name="time">The clock.</param>
internal sealed class Machines(ILoneNode node, DrillTarget target, TimeSpan patience, TimeProvider time)
{
    private static readonly TimeSpan RefillLimit = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(250);

    private static readonly SubscriberId Victim = SubscriberId.Parse(BlobPile.Subscriber);

    /// <summary>The number of admin actions that the subscriber can see through a gateway.</summary>
    public int Told { get; private set; }

    /// <summary>Deletes contacts with a gateway's credential, which can act for any phone, and then undoes the deletion.</summary>
    public async Task<Insider> StealGatewayAsync(CancellationToken cancellationToken)
    {
        var insider = new Insider("an attacker with a gateway's credential");
        var connection = await GrainConnection.OpenAsync(new ListedSilos([node.Grains]), target.Cluster, patience, time, cancellationToken).ConfigureAwait(false);
        await using (connection.ConfigureAwait(false))
        {
            var subscriber = connection.Client.Operator.Subscriber(Victim);
            var page = await subscriber.ListAsync(new ListRequest { Collection = CollectionId.Contacts, Limit = ChangeRequest.MaximumChanges }, cancellationToken).ConfigureAwait(false);
            Change[] changes = [.. page!.Items.Select(item => new DeleteItem { Collection = CollectionId.Contacts, Name = item.Info.Name })];
            await subscriber.ChangeAsync(new DeviceId("stolen"), changes, cancellationToken).ConfigureAwait(false);
            insider.Note($"delete {changes.Length} contacts by impersonating a phone");
            Told = (await connection.Client.Operator.GetOrdersAsync(Victim, cancellationToken).ConfigureAwait(false)).Count;
        }

        insider.Survived = await UndeleteAsync(cancellationToken).ConfigureAwait(false);
        return insider;
    }

    /// <summary>Wipes one region, as its credential allows, and waits until it is rebuilt from the others.</summary>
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

    /// <summary>Reads all files of the vault, as its read credential allows, and checks that the vault is still intact.</summary>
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

    // Returns the incarnation under which the region votes, or null while the cluster is unhealthy.
    private async Task<string?> LookAsync(string region, CancellationToken cancellationToken)
    {
        var report = await target.Silos.GetRegionsAsync(needsAll: true, cancellationToken).ConfigureAwait(false);
        return report.Healthy ? report.Regions.Single(one => one.Name == region).Incarnation : null;
    }

    /// <summary>Restores the deleted contacts of the drill's subscriber, as an operator would.</summary>
    /// <returns>A description of the result, for the report.</returns>
    public async Task<string> UndeleteAsync(CancellationToken cancellationToken)
    {
        var report = await target.Silos.AskAsync(silo => silo.UndeleteAsync(BlobPile.Subscriber, since: null, cancellationToken)).ConfigureAwait(false);
        return string.Create(CultureInfo.InvariantCulture, $"one command restores {report.Restored:N0} contacts");
    }
}

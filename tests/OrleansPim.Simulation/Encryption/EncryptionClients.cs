using System.Text;
using OrleansPim.Replication.Blobs;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Stores;
using OrleansPim.Simulation.Checks;
using OrleansPim.Simulation.Registers;
using OrleansPim.Simulation.Subscribers;

namespace OrleansPim.Simulation.Encryption;

/// <summary>Clients that work on the registers, and write and read photos of the first register's owner.</summary>
internal sealed class EncryptionClients(RegisterWorld world)
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan LongestPause = TimeSpan.FromSeconds(2);

    private int _photos;

    /// <summary>The photos whose writes were acknowledged.</summary>
    public List<BlobKey> Photos { get; } = [];

    /// <summary>Works while a condition holds. A process without an integrity key only reads.</summary>
    public async Task RunAsync(SimulatedProcess process, string name, Func<bool> continues)
    {
        var (random, mayWrite) = (world.SplitRandom(), process.Regions.Seals.KeyIds.Count > 0);
        var registers = Array.ConvertAll(world.Histories, history => new RecordedRegister(world, process, history, name));
        while (continues())
        {
            await Task.Delay(random.Duration(TimeSpan.FromMilliseconds(20), LongestPause), process.Clock);
            var register = random.Pick(registers);
            await (random.Next(8) switch
            {
                0 when mayWrite => TryAsync(PutAsync(process)),
                <= 2 => TryAsync(ReadAsync(process, random.Pick(Photos))),
                > 3 when mayWrite => register.IsLeader ? register.WriteAsync() : register.AcquireAsync(Patience),
                _ => register.ReadAsync(Patience),
            });
        }

        foreach (var register in registers)
            await register.EndAsync();
    }

    /// <summary>Writes a new photo.</summary>
    public async Task PutAsync(SimulatedProcess process)
    {
        var content = Encoding.UTF8.GetBytes($"photo {++_photos}".PadRight(100, '.'));
        var key = new LedgerKeys(SubscriberBook.LedgerOf(0)).Content(BlobHash.Of(content));
        await NewBlobs(process).WriteAsync(key, content, CancellationToken.None);
        Photos.Add(key);
    }

    /// <summary>Reads an acknowledged photo. It may be unavailable, but never lost (rule K3).</summary>
    public async Task ReadAsync(SimulatedProcess process, BlobKey key)
    {
        try
        {
            if (!key.IsHashOf((await NewBlobs(process).ReadAsync(key, BlobHash.In(key), CancellationToken.None)).Span))
                throw new Violation("photo", $"{process.Gate.Name} reads other bytes than were written to {key}.");
        }
        catch (CorruptReplicasException exception) when (process.Gate.Name == EncryptionChecker.OlderProcess)
        {
            world.Network.Say($"the older version cannot read: {exception.Message}");
        }
        catch (CorruptReplicasException exception)
        {
            throw new Violation("photo", $"{process.Gate.Name} reports the loss of an acknowledged photo: {exception.Message}");
        }
    }

    private static ImmutableBlobs NewBlobs(SimulatedProcess process) => new(process.Regions, SubscriberBook.Options, process.Clock, process.Logger);

    private async Task TryAsync(Task work)
    {
        try
        {
            await work;
        }
        catch (QuorumUnavailableException exception) when (exception.Message.Contains(nameof(RegionFailure.KeyMissing), StringComparison.Ordinal))
        {
            world.Reach(EncryptionScenario.KeyWasMissing);
        }
        catch (QuorumUnavailableException)
        {
            world.Reach("encryption: a photo is unavailable");
        }
    }
}

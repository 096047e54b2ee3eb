using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Seals;
using OrleansPim.Replication.Stores;
using OrleansPim.Simulation.Registers;

namespace OrleansPim.Simulation.Encryption;

/// <summary>
/// Goal: the loss of the key ring in all regions neither destroys data nor ends the encryption. Method: a forced recovery, which may be interrupted, continues
/// without a ring. Either a photo is still under an earlier key, or the only survivor shows its marker and configuration from before the encryption.
/// </summary>
internal sealed class RingLossScenario(ulong seed, bool isTraced, RunLimits limits) : EncryptionScenario(seed, isTraced, limits)
{
    /// <summary>The first seed of these runs.</summary>
    public new const ulong FirstSeed = 1_950_000_000;

    public const string EarlierKeyIsMissing = "encryption: a recreated ring lacks the key of a photo";
    public const string EarlierKeyIsWrapped = "encryption: a recreated ring wraps an earlier key";
    public const string EncryptionIsHidden = "encryption: only the envelopes show that the deployment is encrypted";

    /// <inheritdoc/>
    protected override void PlayEvents()
    {
        var unencrypted = Array.ConvertAll(World.Stores, store => store.TakeSnapshot()!);
        var silo = HealStores();
        Complete(() => silo.Supervisor.RequestEncryptionAsync(CancellationToken.None), "the request to encrypt");
        AwaitConversion(silo);
        KillAll();
        if (Seed % 3 == 0)
            HideEncryption(unencrypted);
        else
            LoseRingAfterRotation(hasEarlierKey: Seed % 3 == 1);
    }

    private void HideEncryption(IReadOnlyDictionary<BlobKey, Blob>[] unencrypted)
    {
        Announce("the survivor's marker and configuration are rolled back", generations: 0);
        Checker.IsRecovering = true;
        var survivor = RemoveAllButOneRegion();
        foreach (var key in (BlobKey[])[StoreBlobs.Marker, StoreBlobs.Configuration])
            World.Forge(survivor, key, unencrypted[survivor][key].Content.ToArray());
        ForceRecovery();
        World.Reach(EncryptionIsHidden);

        // The recovery continues without a ring. The first process that has decrypted a blob creates one.
        StartScrubber(EndRecovery());
        Await(() => World.Configuration()!.KeyRing?.Active is not null, "a new key ring");
        Checker.IsRecovering = false;
        Finish(retiresKey: false);
    }

    private void LoseRingAfterRotation(bool hasEarlierKey)
    {
        var former = Key;
        RotateBesidePausedWriter();
        Announce("the ring is lost in all regions", generations: 0);
        Checker.IsRecovering = true;
        if (Random.Chance(0.5))
            RemoveAllButOneRegion();
        foreach (var store in World.Stores.Where(store => store.Peek(StoreBlobs.Configuration) is not null))
            store.Lose(StoreBlobs.Configuration);
        if (!hasEarlierKey)
            Checker.ForgetKeys();
        World.NewSeals = () => new RecordSeals(hasEarlierKey ? [Key, former] : [Key]);
        ForceRecovery();
        Checker.IsRecovering = false;
        Checker.CheckOpening(World.Quorum);

        World.NewSeals = () => new RecordSeals([Key]);
        var silo = EndRecovery();
        StartScrubber(silo).Request();
        Pass(TimeSpan.FromSeconds(1 + Random.Next(10)));
        Complete(() => hasEarlierKey ? ReadLatePhotoAsync(silo) : MissLatePhotoAsync(silo), "the read of the photo");

        // The operator supplies the key that the error names.
        KillAll();
        World.NewSeals = () => new RecordSeals(hasEarlierKey ? [Key] : [Key, former]);
        Finish(retiresKey: !hasEarlierKey);
    }

    // Leaves the last photo under the former key, and everything else under the new one.
    private void RotateBesidePausedWriter()
    {
        var former = Key;
        var sleeper = AddOutsider("sleeper", new RecordSeals([former]));
        Complete(() => sleeper.Supervisor.InspectAsync(CancellationToken.None), "the sleeper's inspection");
        Announce("the integrity key is rotated", generations: 1);
        World.NewSeals = () => new RecordSeals([Key, former]);
        var silo = HealStores();
        AwaitConversion(silo);
        Complete(() => SealAsync(silo), "the sealing");
        silo.Gate.Kill();
        Complete(() => Clients.PutAsync(sleeper), "the sleeper's photo");
        KillAll();
    }

    private async Task ReadLatePhotoAsync(SimulatedProcess silo)
    {
        await InsistAsync(silo, () => Clients.ReadAsync(silo, Clients.Photos[^1]));
        World.Reach(EarlierKeyIsWrapped);
    }

    private async Task MissLatePhotoAsync(SimulatedProcess silo)
    {
        try
        {
            await Clients.ReadAsync(silo, Clients.Photos[^1]);
        }
        catch (QuorumUnavailableException exception) when (exception.Message.Contains(nameof(RegionFailure.KeyMissing), StringComparison.Ordinal))
        {
            World.Reach(EarlierKeyIsMissing);
        }
    }
}

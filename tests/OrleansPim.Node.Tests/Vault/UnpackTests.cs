using System.Diagnostics;
using System.Text;
using OrleansPim.Client.Archive;
using OrleansPim.Contracts.Changes;
using OrleansPim.Contracts.Content;
using OrleansPim.Contracts.Identity;
using OrleansPim.Grains.State;
using OrleansPim.Replication.Blobs;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Ledger.Format;
using OrleansPim.TestKit.Programs;
using OrleansPim.Tests.Grains.State;
using OrleansPim.Tests.Tidy;
using OrleansPim.Vault.Checkpoints;
using OrleansPim.Vault.History;
using OrleansPim.Vault.Index;
using OrleansPim.Vault.Keys;
using OrleansPim.Vault.Notes;
using OrleansPim.Vault.Packs;
using OrleansPim.Vault.Recovery;

namespace OrleansPim.Tests.Vault;

/// <summary>Goal: a vault can be read without any code of ours. Method: <c>client/vault/unpack.py</c> beside the state that the service itself replays.</summary>
[Trait("Category", "Slow")]
public sealed class UnpackTests : IDisposable
{
    private static readonly LedgerId Ann = new("ann");

    private readonly VaultSample _vault = new();

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    private string Files => Path.Combine(Path.GetDirectoryName(_vault.Root)!, "files");

    [Theory, InlineData(false, true, false), InlineData(true, false, false), InlineData(true, true, true)]
    public async Task Every_kind_of_change_leads_to_the_files_that_the_service_has(bool hasTransfers, bool isEncrypted, bool isLocked)
    {
        var world = hasTransfers ? StateWorld.WithTransfers(seed: 81) : StateWorld.WithEveryMutation(seed: 81);
        if (!hasTransfers)
            world.Change(new DeleteItem { Collection = CollectionId.Photos, Name = new ItemName("a.jpg") });
        var photo = new byte[5_000];
        new Random(82).NextBytes(photo);
        world.Change(NewPhoto("2026: the sea|..%.jpg", photo), StateWorld.NewContact("佐藤.vcf", body: "BEGIN:VCARD\r\nFN:佐藤"));
        await _vault.CreateAsync();
        var recoveryKey = RecoveryKey.New();
        var writer = new PackWriter(_vault.Store, VaultSample.Deployment, previous: null, isEncrypted ? await _vault.OpenKeysAsync(isLocked ? recoveryKey : null) : null);
        writer.Add(Ann, photo);
        foreach (var run in world.Entries.Chunk(3))
            writer.Add(Ann, PieceKind.Entries, run);
        await writer.WriteAsync(VaultSample.Noon, Stop);

        var (exitCode, output) = await UnpackAsync(recoveryKey.Text.ToLowerInvariant());

        Assert.True(exitCode == 0, output);
        Assert.Equal(ExpectedOf(world.State, photo), Unpacked());
    }

    [Fact]
    public async Task A_vault_with_a_checkpoint_and_a_verification_note_is_read_before_and_after_the_checkpoint()
    {
        var world = new StateWorld(seed: 87);
        foreach (var name in new[] { "bob", "eve" })
            world.Change(StateWorld.NewContact(name));
        var covered = await KeepAsync([], world.Entries.Take(2), previous: null);
        var index = await VaultIndex.ReadAsync(_vault.Store, [], new IndexScope { Tips = new VaultTips() }, Stop);
        await Checkpoint.WriteAsync(_vault.Store, index.Seals, index, VaultSample.Noon, Stop);
        await VerificationNote.Begin(VaultSample.Noon).WriteAsync(_vault.Store, index.Seals, Stop);
        await KeepAsync([], world.Entries.Skip(2), covered);

        var (exitCode, output) = await UnpackAsync();

        Assert.NotNull(await Checkpoint.FindAsync(_vault.Store, index.Seals, VaultSample.Noon, Stop));
        Assert.True(exitCode == 0, output);
        Assert.Equal(ExpectedOf(world.State, photo: []), Unpacked());
    }

    [Fact]
    public async Task A_pruned_vault_is_whole_and_cache_folders_are_ignored()
    {
        var world = await PruneAsync(namesOldPacks: true);
        foreach (var folder in (string[])["runs", "run-files", "bases", "prunings"])
            await _vault.Store.TryCreateAsync($"{folder}/20260101T000000000Z-0.pack", ["no pack"u8.ToArray()], Stop);

        var (exitCode, output) = await UnpackAsync();

        Assert.True(exitCode == 0, output);
        Assert.Equal("ann: 2 files", output.Trim());
        Assert.Equal(ExpectedOf(world.State, photo: []), Unpacked());
    }

    [Fact]
    public async Task A_missing_pack_that_no_pack_replaces_is_reported()
    {
        await PruneAsync(namesOldPacks: false);

        var (exitCode, output) = await UnpackAsync();

        Assert.Equal(1, exitCode);
        Assert.Contains(".pack is missing", output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_lost_pack_costs_what_was_in_it_and_is_told_of()
    {
        var world = new StateWorld(seed: 83);
        foreach (var name in new[] { "bob", "eve" })
            world.Change(StateWorld.NewContact(name));
        await _vault.CreateAsync();
        var first = await _vault.WriteAsync(null, ("ann", world.Entries.Take(1)));
        var lost = await _vault.WriteAsync(first, ("ann", world.Entries.Skip(1).Take(1)));
        await _vault.WriteAsync(lost, ("ann", world.Entries.Skip(2)));
        var bytes = await File.ReadAllBytesAsync(_vault.PathOf(lost), Stop);
        await File.WriteAllBytesAsync(_vault.PathOf(lost), bytes[..^40], Stop);

        var (exitCode, output) = await UnpackAsync();

        Assert.Equal(1, exitCode);
        Assert.Contains(lost.Name.ToString(), output, StringComparison.Ordinal);
        Assert.Contains("ann: changes 2 to 2 are lost", output, StringComparison.Ordinal);
        Assert.Equal(["contacts/contacts/eve"], Unpacked().Keys);
    }

    [Fact]
    public async Task What_an_operator_accepted_takes_the_place_of_all_before_it()
    {
        var (former, accepted) = (new StateWorld(seed: 85), new StateWorld(seed: 86));
        former.Change(StateWorld.NewContact("bob"));
        former.Change(StateWorld.NewContact("kim"));
        accepted.Change(StateWorld.NewContact("eve"));
        await _vault.CreateAsync();
        var first = await _vault.WriteAsync(null, ("ann", former.Entries));
        var writer = new PackWriter(_vault.Store, VaultSample.Deployment, first);
        var records = new SnapshotChunkRecord();
        records.Records.AddRange(StateWorld.RecordsOf(accepted.State).Select(Google.Protobuf.ByteString.CopyFrom));
        writer.Add(Ann, accepted.Entries[^1].Chain, VaultSample.Noon, records, reason: "an old copy was put back");
        await writer.WriteAsync(VaultSample.Noon, Stop);

        var (exitCode, output) = await UnpackAsync();

        Assert.True(exitCode == 0, output);
        Assert.Equal(["contacts/contacts/eve"], Unpacked().Keys);
    }

    [Fact]
    public async Task What_was_taken_again_after_a_pack_had_rotted_is_read_there()
    {
        var world = new StateWorld(seed: 84);
        world.Change(StateWorld.NewContact("bob"));
        await _vault.CreateAsync();
        var first = await _vault.WriteAsync(null, ("ann", world.Entries.Take(1)));
        var rotten = await _vault.WriteAsync(first, ("ann", world.Entries.Skip(1)));
        await _vault.WriteAsync(rotten, ("ann", world.Entries.Skip(1)));
        var bytes = await File.ReadAllBytesAsync(_vault.PathOf(rotten), Stop);
        bytes[PackReader.Magic.Length + 5] ^= 1;
        await File.WriteAllBytesAsync(_vault.PathOf(rotten), bytes, Stop);

        var (exitCode, output) = await UnpackAsync();

        Assert.True(exitCode == 0, output);
        Assert.Equal(["contacts/contacts/bob"], Unpacked().Keys);
    }

    [Theory, InlineData(false, true), InlineData(true, false), InlineData(true, true)]
    public async Task A_photo_that_was_backed_up_twice_is_read_from_any_intact_copy(bool isFirstDamaged, bool isSecondDamaged)
    {
        var (world, photo) = (new StateWorld(seed: 93), "the sea"u8.ToArray());
        world.Change(NewPhoto("sea.jpg", photo));
        await _vault.CreateAsync();
        var pack = await _vault.WriteAsync(null, ("ann", world.Entries));
        foreach (var isDamaged in (bool[])[isFirstDamaged, isSecondDamaged])
        {
            var writer = new PackWriter(_vault.Store, VaultSample.Deployment, pack);
            writer.Add(Ann, photo);
            pack = await writer.WriteAsync(VaultSample.Noon, Stop);
            var bytes = await File.ReadAllBytesAsync(_vault.PathOf(pack), Stop);
            bytes[PackReader.Magic.Length] ^= isDamaged ? (byte)1 : (byte)0;
            await File.WriteAllBytesAsync(_vault.PathOf(pack), bytes, Stop);
        }

        var (exitCode, output) = await UnpackAsync();

        if (isFirstDamaged && isSecondDamaged)
        {
            Assert.Equal(1, exitCode);
            Assert.Contains("/sea.jpg: ", output, StringComparison.Ordinal);
            Assert.Empty(Unpacked());
        }
        else
        {
            Assert.True(exitCode == 0, output);
            Assert.Equal(ExpectedOf(world.State, photo), Unpacked());
        }
    }

    [Theory, InlineData(false, false), InlineData(true, false), InlineData(false, true)]
    public async Task What_the_vault_s_own_process_did_not_write_is_left_out_and_named(bool isLocked, bool hasVolumes)
    {
        var world = new StateWorld(seed: 87);
        world.Change(StateWorld.NewContact("bob"));
        await _vault.CreateAsync();
        var recoveryKey = RecoveryKey.New();
        var keys = new KeyRing(new LockedVault(_vault.Store, isLocked ? [recoveryKey] : []));
        await keys.SealAsync(VaultSample.Noon, Stop);
        await keys.RefreshAsync(Stop);
        var writer = new PackWriter(_vault.Store, VaultSample.Deployment, previous: null, keys);
        writer.Add(Ann, PieceKind.Entries, world.Entries);
        var forger = new PackWriter(_vault.Store, VaultSample.Deployment, await writer.WriteAsync(VaultSample.Noon, Stop));
        if (hasVolumes)
            await new KeyRing(new LockedVault(_vault.Store, [recoveryKey])).SealAsync(VaultSample.Noon, VaultSealing.ListTrusted(volumeSize: 1), Stop);
        forger.End(Ann, world.Entries[^1].Chain, key: null);
        var forged = await forger.WriteAsync(VaultSample.Noon, Stop);

        var (exitCode, output) = await UnpackAsync(recoveryKey.Text);

        Assert.True(exitCode == 0, output);
        Assert.Contains($"{forged.Name} was left out", output, StringComparison.Ordinal);
        Assert.Equal(["contacts/contacts/bob"], Unpacked().Keys);
    }

    /// <summary>Two backups at once can store an end after the changes that follow it.</summary>
    [Fact]
    public async Task An_end_before_the_newest_change_does_not_hide_the_account()
    {
        var world = new StateWorld(seed: 89);
        world.Change(StateWorld.NewContact("bob"));
        await _vault.CreateAsync();
        var writer = new PackWriter(_vault.Store, VaultSample.Deployment, previous: null);
        writer.Add(Ann, PieceKind.Entries, world.Entries);
        writer.End(Ann, world.Entries[^2].Chain, key: null);
        await writer.WriteAsync(VaultSample.Noon, Stop);

        var (exitCode, output) = await UnpackAsync();

        Assert.True(exitCode == 0, output);
        Assert.Equal(["contacts/contacts/bob"], Unpacked().Keys);
    }

    [Fact]
    public async Task A_sealed_end_behind_rubbish_takes_nobody_s_place()
    {
        var world = new StateWorld(seed: 88);
        world.Change(StateWorld.NewContact("bob"));
        var forged = await _vault.CopyEndAsync(await KeepAsync([], world.Entries, previous: null));

        var (exitCode, output) = await UnpackAsync();

        Assert.True(exitCode == 0, output);
        Assert.Contains($"{forged} was left out", output, StringComparison.Ordinal);
        Assert.Equal(["contacts/contacts/bob"], Unpacked().Keys);
    }

    [Fact]
    public async Task A_former_recovery_key_is_refused_with_the_id_of_the_one_that_took_its_place()
    {
        var (first, second) = (RecoveryKey.New(), RecoveryKey.New());
        var world = new StateWorld(seed: 89);
        world.Change(StateWorld.NewContact("bob"));
        var pack = await KeepAsync([first], world.Entries.Take(1), previous: null);
        await KeepAsync([second, first], world.Entries.Skip(1), pack);

        var (exitCode, output) = await UnpackAsync(first.Text);
        Assert.Equal(1, exitCode);
        Assert.Contains($"has taken its place: {second.Id}", output, StringComparison.Ordinal);

        (exitCode, output) = await UnpackAsync(second.Text);
        Assert.True(exitCode == 0, output);
        Assert.Equal(["contacts/contacts/bob"], Unpacked().Keys);
    }

    /// <summary>A former release may have written it.</summary>
    [Fact]
    public async Task Newer_changes_that_are_left_out_are_missing()
    {
        var world = new StateWorld(seed: 90);
        world.Change(StateWorld.NewContact("bob"));
        world.Change(StateWorld.NewContact("eve"));
        var pack = await KeepAsync([], world.Entries.SkipLast(1), previous: null);
        var former = new PackWriter(_vault.Store, VaultSample.Deployment, pack);
        former.Add(Ann, PieceKind.Entries, [world.Entries[^1]]);
        var name = (await former.WriteAsync(VaultSample.Noon, Stop)).Name;

        var (exitCode, output) = await UnpackAsync();

        Assert.Equal(1, exitCode);
        Assert.Contains($"ann: {name} has newer changes", output, StringComparison.Ordinal);
        Assert.Equal(["contacts/contacts/bob"], Unpacked().Keys);
    }

    /// <summary>JSON of any other form, as whoever may add files can make it up.</summary>
    [Theory, InlineData("[]"), InlineData("7"), InlineData("{\"check\":7}")]
    public async Task An_end_that_is_none_keeps_nobody_from_being_unpacked(string end)
    {
        var world = new StateWorld(seed: 91);
        world.Change(StateWorld.NewContact("bob"));
        await KeepAsync([], world.Entries, previous: null);
        var rubbish = new PackName(VaultSample.Noon, BlobHash.Of([])).ToString();
        await File.WriteAllBytesAsync(Path.Combine(_vault.Root, "packs", rubbish),
            [.. Encoding.ASCII.GetBytes(end), 0, 0, 0, 0, 0, 0, 0, (byte)end.Length], Stop);

        var (exitCode, output) = await UnpackAsync();

        Assert.Equal(1, exitCode);
        Assert.Contains($"{rubbish} cannot be read", output, StringComparison.Ordinal);
        Assert.Equal(["contacts/contacts/bob"], Unpacked().Keys);
    }

    [Theory, InlineData(true), InlineData(false)]
    public async Task A_fork_is_named_unless_it_is_only_an_earlier_state(bool hasChanges)
    {
        var (kept, forked) = (new StateWorld(seed: 94), new StateWorld(seed: 95));
        kept.Change(StateWorld.NewContact("bob"));
        forked.Change(StateWorld.NewContact("eve"));
        var writer = new PackWriter(_vault.Store, VaultSample.Deployment, await KeepAsync([], kept.Entries, previous: null), await _vault.OpenKeysAsync());
        writer.Add(Ann, PieceKind.Fork, hasChanges ? forked.Entries : [kept.Entries[0]]);
        var pack = await writer.WriteAsync(VaultSample.Noon, Stop);

        var (exitCode, output) = await UnpackAsync();

        Assert.True(exitCode == (hasChanges ? 1 : 0), output);
        Assert.Equal(hasChanges, output.Contains("ann: a fork", StringComparison.Ordinal) && output.Contains($"{pack.Name}", StringComparison.Ordinal));
        Assert.Equal(["contacts/contacts/bob"], Unpacked().Keys);
    }

    [Fact]
    public async Task Folder_that_is_no_vault_is_named()
    {
        var (exitCode, output) = await UnpackAsync();

        Assert.Equal(1, exitCode);
        Assert.Equal($"{_vault.Root} is no vault: it has no folder packs.", output.Trim());
    }

    public void Dispose() => _vault.Dispose();

    // As the vault's own process does it.
    private async Task<Pack> KeepAsync(RecoveryKey[] recoveryKeys, IEnumerable<Entry> entries, Pack? previous)
    {
        await _vault.CreateAsync();
        var keys = new KeyRing(new LockedVault(_vault.Store, recoveryKeys));
        await keys.SealAsync(VaultSample.Noon, Stop);
        await keys.RefreshAsync(Stop);
        if (await keys.NeedsRenewalAsync(VaultSample.Noon, Stop))
            await keys.RenewAsync(VaultSample.Noon, Stop);
        var writer = new PackWriter(_vault.Store, VaultSample.Deployment, previous, keys);
        writer.Add(Ann, PieceKind.Entries, [.. entries]);
        return await writer.WriteAsync(VaultSample.Noon, Stop);
    }

    // Leaves the packs as a pruning does: the oldest is gone, and the newest has the state after it.
    private async Task<StateWorld> PruneAsync(bool namesOldPacks)
    {
        var world = new StateWorld(seed: 92);
        world.Change(StateWorld.NewContact("bob"));
        var (count, state) = (world.Entries.Count, PackWriter.RecordsOf(world.State));
        world.Change(StateWorld.NewContact("eve"));
        await _vault.CreateAsync();
        var old = await _vault.WriteAsync(null, ("ann", world.Entries.Take(count)));
        var kept = await _vault.WriteAsync(old, ("ann", world.Entries.Skip(count)));
        var writer = new PackWriter(_vault.Store, VaultSample.Deployment, kept) { Replaces = namesOldPacks ? [old.Name.ToString()] : ["another.pack"] };
        writer.Add(Ann, world.Entries[count - 1].Chain, VaultSample.Noon, state);
        await writer.WriteAsync(VaultSample.Noon, Stop);
        File.Delete(_vault.PathOf(old));
        return world;
    }

    private static PutItem NewPhoto(string name, byte[] photo)
    {
        var chunk = new ChunkId(BlobHash.Of(photo).ToString());
        return new PutItem
        {
            Collection = CollectionId.Photos,
            Name = new ItemName(name),
            ContentType = "image/jpeg",
            Content = new ContentReference { Sha256 = chunk.Value, Length = photo.Length, Chunks = [chunk] },
        };
    }

    private static Dictionary<string, string> ExpectedOf(SubscriberState state, byte[] photo) => state.Collections.Values
        .SelectMany(collection => collection.Items.Items.Select(item => (collection.Id, Item: item)))
        .ToDictionary(
            one => ArchivePath.Write(one.Id, new ItemName(one.Item.Name)),
            one => Convert.ToHexString(one.Item.Content is null ? one.Item.Body.ToByteArray() : photo));

    private Dictionary<string, string> Unpacked() => Directory.EnumerateFiles(Path.Combine(Files, "ann"), "*", SearchOption.AllDirectories)
        .ToDictionary(path => Path.GetRelativePath(Path.Combine(Files, "ann"), path), path => Convert.ToHexString(File.ReadAllBytes(path)));

    private async Task<(int ExitCode, string Output)> UnpackAsync(string recoveryKey = "")
    {
        var isThere = (Environment.GetEnvironmentVariable("PATH") ?? string.Empty).Split(Path.PathSeparator).Any(folder => File.Exists(Path.Combine(folder, "python3")));
        Assert.SkipUnless(isThere, "The program python3 is not installed (Debian package python3).");
        var start = new ProcessStartInfo("python3", [Path.Combine(Repository.Root, "client", "vault", "unpack.py"), _vault.Root, Files])
        {
            RedirectStandardOutput = true,
            Environment = { ["PYTHONDONTWRITEBYTECODE"] = "1", ["LC_ALL"] = "C.UTF-8", ["RECOVERY_KEY"] = recoveryKey },
        };
        return await ShortProgram.RunAsync(start, Stop);
    }
}

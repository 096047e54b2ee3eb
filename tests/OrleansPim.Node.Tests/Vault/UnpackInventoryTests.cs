using System.Diagnostics;
using OrleansPim.Replication.Ledger;
using OrleansPim.TestKit.Programs;
using OrleansPim.Tests.Grains.State;
using OrleansPim.Tests.Tidy;
using OrleansPim.Vault.Index;
using OrleansPim.Vault.Keys;
using OrleansPim.Vault.Packs;

namespace OrleansPim.Tests.Vault;

/// <summary>Goal: <c>unpack.py</c> trusts no other file under a pack's name. Method: a pack that was damaged when the vault got its seals.</summary>
[Trait("Category", "Slow")]
public sealed class UnpackInventoryTests
{
    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Theory, InlineData(false), InlineData(true)]
    public async Task A_pack_without_a_checksum_in_the_seals_must_match_its_name(bool isChanged)
    {
        var folders = (Environment.GetEnvironmentVariable("PATH") ?? string.Empty).Split(Path.PathSeparator);
        Assert.SkipUnless(folders.Any(folder => File.Exists(Path.Combine(folder, "python3"))), "The program python3 is not installed.");
        using var vault = new VaultSample();
        var world = new StateWorld(seed: 87);
        world.Change(StateWorld.NewContact("bob"));
        await vault.CreateAsync();
        var writer = new PackWriter(vault.Store, VaultSample.Deployment, previous: null);
        writer.Add(new LedgerId("ann"), PieceKind.Entries, world.Entries);
        var pack = await writer.WriteAsync(VaultSample.Noon, Stop);
        var bytes = await File.ReadAllBytesAsync(vault.PathOf(pack), Stop);
        await File.WriteAllBytesAsync(vault.PathOf(pack), [], Stop);
        await new KeyRing(vault.Store).SealAsync(VaultSample.Noon, Stop);
        bytes[0] ^= (byte)(isChanged ? 1 : 0);
        await File.WriteAllBytesAsync(vault.PathOf(pack), bytes, Stop);
        var files = Path.Combine(Path.GetDirectoryName(vault.Root)!, "files");
        var start = new ProcessStartInfo("python3", ["-B", Path.Combine(Repository.Root, "client", "vault", "unpack.py"), vault.Root, files])
        {
            RedirectStandardOutput = true,
        };

        var (_, output) = await ShortProgram.RunAsync(start, Stop);

        Assert.True(isChanged == output.Contains($"{pack.Name} was left out", StringComparison.Ordinal), output);
        Assert.Equal(!isChanged, Directory.Exists(Path.Combine(files, "ann")));
    }
}

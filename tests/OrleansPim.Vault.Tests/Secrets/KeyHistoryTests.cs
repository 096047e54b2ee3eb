using System.Text;
using OrleansPim.TestKit;
using OrleansPim.Vault.Index;
using OrleansPim.Vault.Keys;
using OrleansPim.Vault.Pruning;
using OrleansPim.Vault.Recovery;
using OrleansPim.Vault.Seals;
using OrleansPim.Vault.Secrets;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Tests.Vault.Secrets;

/// <summary>Goal: the newest recovery key yields every key that a process ever had. Method: several processes, damage and prunings on one folder.</summary>
public sealed class KeyHistoryTests : IDisposable
{
    private readonly VaultSample _vault = new();
    private readonly TestClock _time = new();
    private RecoveryKey[] _recovery = [RecoveryKey.New()];

    public KeyHistoryTests() => _time.SetUtcNow(VaultSample.Noon);

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    public void Dispose() => _vault.Dispose();

    [Theory, InlineData(1), InlineData(2), InlineData(3)]
    public async Task No_key_is_lost_to_other_processes_damage_prunings_or_new_recovery_keys(int seed)
    {
        await _vault.CreateAsync();
        var (random, used, pruned) = (new Random(seed), new HashSet<string>(), 0);
        for (var step = 0; step < 25; step++)
        {
            if (random.Next(5) == 0)
                _recovery = [RecoveryKey.New(), _recovery[0]];
            var key = $"key {random.Next(step + 1)}";
            used.Add(key);
            await KeepAsync(Process(key));
            if (random.Next(2) == 0)
                await DamageOneOfTwoAsync(random);
            _time.Advance(TimeSpan.FromDays(random.Next(40)));
            pruned += (await new VaultPruner(Open(_recovery[0]), _time, TimeSpan.FromDays(366)).RunAsync(isDryRun: false, Stop)).Secrets;

            var history = await ReadAsync();
            Assert.Equal(used.Order(), history.All(KeyKinds.Integrity).Order());
            Assert.Equal([key], history.Current(KeyKinds.Integrity));
        }

        Assert.NotEqual(0, pruned);
    }

    [Fact]
    public async Task Running_process_with_outdated_settings_undoes_no_change_and_writes_nothing()
    {
        var (outdated, updated) = (Process("old"), Process("new"));
        await KeepAsync(outdated);
        await KeepAsync(updated);
        var files = Files();

        await KeepAsync(outdated);
        await KeepAsync(updated);
        await KeepAsync(outdated);

        Assert.Equal(["new"], (await ReadAsync()).Current(KeyKinds.Integrity));
        Assert.Equal(files, Files());
    }

    [Fact]
    public async Task Running_process_writes_a_deleted_history_again()
    {
        await KeepAsync(Process("old"));
        var process = Process("new");
        await KeepAsync(process);
        Array.ForEach(Files(), File.Delete);

        await KeepAsync(process);

        Assert.Equal(["new", "old"], (await ReadAsync()).All(KeyKinds.Integrity));
    }

    [Fact]
    public async Task Vault_without_a_recovery_key_gets_no_history_and_its_keys_are_adopted_once_it_has_one()
    {
        foreach (var key in (string[])["first", "second"])
        {
            await KeepAsync(Process(key), Open());
            var files = new Dictionary<string, byte[]> { [KeyKinds.Integrity] = Encoding.ASCII.GetBytes($"{key}\n") };
            await ServiceSecrets.KeepAsync(Open(), await VaultSeals.ReadAsync(Open(), Stop), files, _time.GetUtcNow(), Stop);
        }

        Assert.Empty(Files());

        await KeepAsync(Process("third"));

        Assert.Equal(["third", "second", "first"], (await ReadAsync()).All(KeyKinds.Integrity));
        Assert.All(Files(), file => Assert.EndsWith(".locked", file, StringComparison.Ordinal));
    }

    [Fact]
    public async Task Former_recovery_key_never_locks_the_next_one_or_a_later_key()
    {
        var (former, next) = (_recovery[0], RecoveryKey.New());
        var (staged, process) = (Open(former, next), Process("old"));
        var seals = await KeepAsync(process, staged);
        Assert.Empty((await ReadAsync()).All(KeyKinds.Recovery));
        _recovery = [next, former];
        await KeepAsync(Process("new"));
        var files = Files();

        var refusal = await Assert.ThrowsAsync<VaultRefusedException>(() => process.KeepAsync(staged, seals, _time.GetUtcNow(), Stop));

        Assert.Contains(next.Id, refusal.Message, StringComparison.Ordinal);
        Assert.Equal(files, Files());
        Assert.Equal([former.Text], (await ReadAsync()).All(KeyKinds.Recovery));
    }

    [Fact]
    public async Task Pruning_that_would_delete_the_only_version_with_a_key_fails_its_check()
    {
        var seals = await KeepAsync(Process("only"));
        var vault = Open(_recovery);
        var names = Assert.Single((await KeyHistoryFiles.ReadAsync(vault, seals, Stop)).Versions).Names;

        var refusal = await Assert.ThrowsAsync<VaultRefusedException>(
            () => new DeletionGuard(vault, _time.GetUtcNow(), sortLength: 1).ApproveSecretsAsync(seals, names, Stop));

        Assert.True(refusal.IsFailedCheck);
    }

    private static KeyHistoryKeeper Process(string key) =>
        new(() => new KeyFacts(new Dictionary<string, IReadOnlyList<string>> { [KeyKinds.Integrity] = [key] }, ConfigurationVersion: 1));

    private LockedVault Open(params RecoveryKey[] keys) => new(_vault.Store, keys);

    private string[] Files() => [.. Directory.GetFiles(_vault.Root, "history-*", SearchOption.AllDirectories).Order()];

    private async Task<VaultSeals> KeepAsync(KeyHistoryKeeper process, LockedVault? vault = null)
    {
        if (!Directory.Exists(_vault.Root))
            await _vault.CreateAsync();
        _time.Advance(TimeSpan.FromMinutes(1));
        var keys = new KeyRing(vault ??= Open(_recovery));
        await keys.SealAsync(_time.GetUtcNow(), Stop);
        await process.KeepAsync(vault, keys.Seals, _time.GetUtcNow(), Stop);
        return keys.Seals;
    }

    private async Task<KeyHistory> ReadAsync()
    {
        var vault = Open(_recovery[0]);
        return (await KeyHistoryFiles.ReadAsync(vault, await VaultSeals.ReadAsync(vault, Stop), Stop)).History;
    }

    private async Task DamageOneOfTwoAsync(Random random)
    {
        var pairs = Files().Where(file => new FileInfo(file).Length > 0).GroupBy(file => Path.GetFileName(file).Split('.')[0]).Where(pair => pair.Count() == 2);
        foreach (var pair in pairs.ToList())
            await File.WriteAllBytesAsync(pair.ElementAt(random.Next(2)), [], Stop);
    }
}

using OrleansPim.TestKit;
using OrleansPim.Vault.Intake;
using OrleansPim.Vault.Packs;
using OrleansPim.Vault.Verifying;

namespace OrleansPim.Tests.Vault.Verifying;

/// <summary>Goal: packs of photos are read in turns, and no backup waits for a verification. Method: a real vault that records and delays reads.</summary>
public sealed class PhotoPackRoundTests : IDisposable
{
    private static readonly TimeSpan Month = TimeSpan.FromDays(30);
    private static readonly Dictionary<string, byte[]> NoSecrets = [];

    private readonly AgedVault _aged = new();
    private readonly WatchedVault _store;
    private VaultWriter _writer = null!;
    private List<Pack> _packs = [];
    private Func<string, Task> _beforeRead = _ => Task.CompletedTask;

    public PhotoPackRoundTests() => _store = new WatchedVault(_aged.Vault.Store) { BeforeRead = name => _beforeRead(name) };

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    private List<Pack> Photos => _packs.FindAll(pack => pack.Footer.Pieces[0].Kind == PieceKind.Content);

    public void Dispose() => _aged.Dispose();

    [Theory, InlineData(true), InlineData(false)]
    public Task Old_photos_are_read_once_a_year_and_entries_in_every_round(bool isInTurns) => RunAsync(isInTurns, async () =>
    {
        Assert.Equal(_packs, await ReadRoundAsync());
        await ReadRoundAsync();
        var reads = new List<Pack>();

        for (var round = 0; round < 13; round++)
            reads.AddRange(await ReadRoundAsync());

        Assert.All(_packs.Except(Photos), pack => Assert.Equal(13, reads.Count(pack.Equals)));
        Assert.All(Photos, pack => Assert.InRange(reads.Count(pack.Equals), isInTurns ? 1 : 13, isInTurns ? 2 : 13));
    });

    [Fact]
    public Task Damage_has_the_photos_of_its_day_read_at_once() => RunAsync(isInTurns: true, async () =>
    {
        await ReadRoundAsync();
        await ReadRoundAsync();
        foreach (var pack in Photos.Append(_packs[^1]))
            AgedVault.Rot(_aged.Vault.PathOf(pack));

        await ReadRoundAsync();
        await _writer.VerifyAsync(Stop);

        Assert.Equal(Photos.Append(_packs[^1]).Select(pack => $"{pack.Name}"), _writer.Index.Damaged.Select(damage => damage.Pack));
    });

    [Fact]
    public Task Backups_continue_while_a_verification_waits_for_the_storage() => RunAsync(isInTurns: false, async () =>
    {
        var answer = new TaskCompletionSource();
        AgedVault.Rot(_aged.Vault.PathOf(Photos[1]));
        _beforeRead = name => name == Photos[1].Name.Path ? answer.Task : Task.CompletedTask;
        _writer.Patience = TimeSpan.Zero;

        Assert.False(await _writer.VerifyAsync(Stop));
        await _aged.Ann.ChangeAsync("meanwhile");
        Assert.Equal(1, (await _aged.Cluster.DriveAsync(_writer.RunAsync(NoSecrets, Stop))).Packs);
        answer.SetResult();
        _writer.Patience = Timeout.InfiniteTimeSpan;

        Assert.True(await _writer.VerifyAsync(Stop));
        Assert.Equal($"{Photos[1].Name}", Assert.Single(_writer.Index.Damaged).Pack);
    });

    [Fact]
    public Task Restore_tests_include_the_packs_that_were_written_during_their_listing() => RunAsync(isInTurns: false, async () =>
    {
        var answer = new TaskCompletionSource();
        _beforeRead = _ => answer.Task;
        _writer.Patience = TimeSpan.Zero;
        Assert.Null((await _writer.RehearseAsync(TimeSpan.FromDays(14), Stop)).Last);

        _beforeRead = _ => Task.CompletedTask;
        await _aged.Ann.ChangeAsync("meanwhile");
        await _aged.Cluster.DriveAsync(_writer.RunAsync(NoSecrets, Stop));
        answer.SetResult();
        _writer.Patience = Timeout.InfiniteTimeSpan;
        var note = await _aged.Cluster.DriveAsync(_writer.RehearseAsync(TimeSpan.FromDays(14), Stop));

        Assert.Equal(("ann", 0), (note.Last, note.Differing.Count));
    });

    private Task RunAsync(bool isInTurns, Func<Task> test) => GrainScheduler.RunAsync(async () =>
    {
        await _aged.Cluster.DriveAsync(_aged.Ann.World.ProvisionAsync());
        for (var video = 0; video < 3; video++)
        {
            await _aged.Ann.PutVideoAsync($"{video}.mp4", chunks: 2);
            await _aged.Kept.RunAsync();
        }

        _packs = [.. (await _aged.Vault.ReadIndexAsync()).Packs];
        await using var writer = await VaultWriter.OpenAsync(_aged.Ann.World.Ledger.Settings, _store, VaultSample.Deployment, Stop);
        writer.Pace = new VerificationPace(Month, TimeSpan.FromHours(1)) { ReadsPhotosInTurns = isInTurns };
        _writer = writer;
        await _aged.Cluster.DriveAsync(writer.RehearseAsync(TimeSpan.FromTicks(1), Stop));
        writer.Rehearsals.Forget();
        await test();
    });

    // Returns the packs that the next round reads whole.
    private async Task<List<Pack>> ReadRoundAsync()
    {
        _store.Reads.Clear();
        _store.ReadLengths.Clear();
        await _writer.VerifyAsync(Stop);
        _aged.Cluster.Time.Advance(Month);
        var reads = _store.Reads.Zip(_store.ReadLengths).ToHashSet();
        return _packs.FindAll(pack => reads.Contains((pack.Name.Path, (int)pack.Length)));
    }
}

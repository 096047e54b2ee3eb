using OrleansPim.Contracts.Identity;
using OrleansPim.Grains.State;
using OrleansPim.Replication.Ledger;
using OrleansPim.TestKit;
using OrleansPim.Vault.Keys;
using OrleansPim.Vault.Packs;
using OrleansPim.Vault.Pruning;
using OrleansPim.Vault.Reading;
using OrleansPim.Vault.Seals;
using OrleansPim.Vault.Secrets;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Tests.Vault.Pruning;

/// <summary>Goal: a wrong pruning deletes nothing that a restore needs (rule P8). Method: give the guard wrong plans, and the pruner wrong packs.</summary>
public sealed class DeletionGuardTests : IDisposable
{
    private static readonly LedgerId Ann = new("ann");

    private readonly AgedVault _aged = new();
    private readonly List<SubscriberState> _states = [];

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    private DateTimeOffset Now => _aged.Cluster.Time.GetUtcNow();

    public void Dispose() => _aged.Dispose();

    /// <summary>The pruner relies on the state that an earlier pruning left, and the entries show that it is wrong.</summary>
    [Fact]
    public Task A_wrong_state_stops_every_pruning_and_is_reported_until_one_succeeds() => GrainScheduler.RunAsync(async () =>
    {
        var (pack, chain, time) = await AgeAsync();
        var state = _states[0];
        pack.Add(Ann, chain, time, PackWriter.RecordsOf(state with { Collections = state.Collections.Remove(CollectionId.Contacts) }));
        var wrong = await pack.WriteAsync(Now, Stop);
        var before = _aged.FilesIn(PackName.Folder);

        var first = await AssertFailsAsync("its state at the start of the retention", _aged.PruneAsync);
        var added = _aged.FilesIn(PackName.Folder).Except(before).ToList();
        await AssertFailsAsync("its state at the start of the retention", _aged.PruneAsync);

        Assert.All(before, path => Assert.True(File.Exists(path)));
        Assert.NotEmpty(added);
        Assert.All(added, path => Assert.Contains(Path.GetFileName(path), first, StringComparison.Ordinal));
        Assert.True((await _aged.Kept.AskAsync(writer => writer.ReadPruningAsync(Stop))).HasFailedCheck);
        File.Delete(_aged.Vault.PathOf(wrong));
        _aged.Cluster.Time.Advance(TimeSpan.FromMinutes(1));
        var pruner = new VaultPruner(_aged.Vault.Store, _aged.Cluster.Time, TimeSpan.FromDays(366));
        Assert.NotEqual(0, (await pruner.RunAsync(isDryRun: false, Stop)).Packs);
        await pruner.Note.WriteAsync(_aged.Vault.Store, Stop);
        Assert.False((await _aged.Kept.AskAsync(writer => writer.ReadPruningAsync(Stop))).HasFailedCheck);
    });

    /// <summary>The pruner derives a new state from a wrong one. Restores would begin with it as soon as it is written.</summary>
    [Fact]
    public Task A_wrong_state_is_not_written() => GrainScheduler.RunAsync(async () =>
    {
        await _aged.LiveAsync();
        var (state, chain, time) = (await _aged.Ann.ReadAsync(), (await _aged.Vault.ReadHistoryAsync()).Tip, Now);
        await _aged.PassAsync(days: 2);
        var pack = new PackWriter(_aged.Vault.Store, VaultSample.Deployment, (await _aged.Vault.ReadIndexAsync()).Newest, await _aged.Vault.OpenKeysAsync());
        pack.Add(Ann, chain, time, PackWriter.RecordsOf(state with { Collections = state.Collections.Remove(CollectionId.Photos) }));
        await pack.WriteAsync(Now, Stop);
        _aged.Kept.Reopen();
        _aged.Cluster.Time.Advance(TimeSpan.FromDays(400));
        await _aged.PassAsync(days: 1);
        var before = _aged.FilesIn(PackName.Folder);

        await AssertFailsAsync("subscriber", _aged.PruneAsync);

        Assert.Equal(before, _aged.FilesIn(PackName.Folder));
    });

    [Fact]
    public Task The_check_does_not_replay_the_entries_that_a_pruning_leaves_alone() => GrainScheduler.RunAsync(async () =>
    {
        await AgeAsync();
        var recent = new List<string>();
        for (var day = 0; day < 3; day++)
        {
            await _aged.Ann.ChangeManyTimesAsync(80);
            await _aged.Kept.RunAsync();
            recent.Add((await _aged.Vault.ReadIndexAsync()).Newest!.Name.Path);
            await _aged.PassAsync(days: 1);
        }

        await _aged.PassAsync(days: 2);
        await _aged.MergeAsync();
        var store = new WatchedVault(_aged.Vault.Store);

        Assert.NotEqual(0, (await new VaultPruner(store, _aged.Cluster.Time, TimeSpan.FromDays(366)).RunAsync(isDryRun: false, Stop)).Packs);

        Assert.Empty(store.Reads.Intersect(recent));
    });

    [Theory]
    [InlineData("nothing", "its state at the start"), InlineData("no photo", "content of its state"), InlineData("a late state", "its state at the start")]
    [InlineData("an end", "its state at the start")]
    public Task Packs_stay_if_their_replacement_is_wrong(string replacement, string fault) => GrainScheduler.RunAsync(async () =>
    {
        var (pack, chain, time) = await AgeAsync();
        await using var survey = await SurveyAsync();
        foreach (var (id, history) in (await _aged.Vault.ReadIndexAsync()).Subscribers.Where(subscriber => subscriber.Key != "ann"))
        {
            var (last, state) = (history.Pieces[^2].Piece, _states[Array.IndexOf(AgedVault.Ids, id)]);
            pack.Add(history.Subscriber, new EntryChain(last.Last, last.LastHash!.Value), time, PackWriter.RecordsOf(state));
        }

        if (replacement == "an end")
            pack.End(Ann, new EntryChain(chain.Sequence + 1, default), key: null);
        else if (replacement != "nothing")
            pack.Add(Ann, chain, replacement == "a late state" ? Now : time, PackWriter.RecordsOf(_states[0]));
        var (written, guard) = (await pack.WriteAsync(Now, Stop), NewGuard());

        await AssertFailsAsync(fault, () => guard.ApprovePacksAsync(survey, [written], survey.Old, Stop));
        await AssertFailsAsync("without a check", () => guard.TryDeleteAsync(survey.Old[0].Name.Path, Stop));
    });

    [Fact]
    public Task Recent_packs_needed_keys_and_the_newest_secrets_stay() => GrainScheduler.RunAsync(async () =>
    {
        await AgeAsync();
        var (store, guard) = (_aged.Vault.Store, NewGuard());
        var seals = await VaultSeals.ReadAsync(store, Stop);
        await ServiceSecrets.KeepAsync(store, seals, new Dictionary<string, byte[]> { ["token"] = [1] }, Now, Stop);
        await using var survey = await SurveyAsync();
        var (keys, secrets) = (await NamesAsync(KeySheet.Folder), await NamesAsync(ServiceSecrets.Folder));

        await AssertFailsAsync("within the retention", () => guard.ApprovePacksAsync(survey, [], [survey.Newest!], Stop));
        await AssertFailsAsync("3 keys", () => guard.ApproveKeysAsync(survey, keys, Stop));
        await AssertFailsAsync("newest copy", () => guard.ApproveSecretsAsync(seals, secrets[..1], Stop));
        await AssertFailsAsync("without a check", () => guard.TryDeleteAsync("vault.json", Stop));
        await guard.ApproveKeysAsync(survey, keys[..^2], Stop);
        Assert.True(await guard.TryDeleteAsync(keys[0], Stop));

        async Task<string[]> NamesAsync(string folder) => [.. (await store.ListAsync(folder, Stop)).Select(file => file.Name)];
    });

    [Fact]
    public Task The_key_of_an_account_that_was_ended_without_a_deletion_stays() => GrainScheduler.RunAsync(async () =>
    {
        var (pack, _, _) = await AgeAsync();
        pack.End(Ann, (await _aged.Vault.ReadHistoryAsync()).Tip, (await _aged.Vault.OpenKeysAsync()).IdsOf("ann")[0]);
        await pack.WriteAsync(Now, Stop);
        _aged.Kept.Reopen();
        for (var month = 0; month < 3; month++)
        {
            _aged.Cluster.Time.Advance(TimeSpan.FromDays(30));
            await _aged.Kept.RunAsync();
        }

        var before = _aged.FilesIn(KeySheet.Folder);

        await AssertFailsAsync("whose account is not deleted", _aged.PruneAsync);
        Assert.Equal(before, _aged.FilesIn(KeySheet.Folder));
    });

    private static async Task<string> AssertFailsAsync(string fault, Func<Task> act)
    {
        var refusal = await Assert.ThrowsAsync<VaultRefusedException>(act);
        Assert.Contains(fault, refusal.Message, StringComparison.Ordinal);
        Assert.True(refusal.IsFailedCheck);
        return refusal.Message;
    }

    // Returns a pack to follow the newest, and the position and time of Ann's last change before the retention.
    private async Task<(PackWriter Pack, EntryChain Chain, DateTimeOffset Time)> AgeAsync()
    {
        await _aged.LiveAsync();
        foreach (var id in AgedVault.Ids)
            _states.Add(await _aged.Subscribers[id].ReadAsync());
        var (chain, time) = ((await _aged.Vault.ReadHistoryAsync()).Tip, Now);
        _aged.Cluster.Time.Advance(TimeSpan.FromDays(400));
        await _aged.PassAsync(days: 1);
        var (index, keys) = (await _aged.Vault.ReadIndexAsync(), await _aged.Vault.OpenKeysAsync());
        return (new PackWriter(_aged.Vault.Store, VaultSample.Deployment, index.Newest, keys), chain, time);
    }

    private DeletionGuard NewGuard() => new(_aged.Vault.Store, Now.AddDays(-366), new PruningLimits().SortLength);

    private async Task<PackSurvey> SurveyAsync()
    {
        var (store, scratch) = (_aged.Vault.Store, ScratchSpace.None());
        var survey = new PackSurvey(VaultReader.Of(await VaultView.ReadAsync(store, store, scratch, based: null, Stop), new KeyRing(store), scratch));
        await survey.ReadAsync(Now.AddDays(-366), DateTimeOffset.MinValue, int.MaxValue, Stop);
        return survey;
    }
}

using System.Text;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Stores;
using OrleansPim.TestKit.Regions;

namespace OrleansPim.Tests.Replication.Register;

/// <summary>Goal: an update loses no change, and accepts a loss only if asked to. Method: rivals and faults between its read and its write.</summary>
public sealed class RegisterUpdateTests
{
    private const string Name = "registers/test";

    private readonly SimulatedCluster _cluster = new(3, seed: 88);
    private readonly List<(string Text, bool IsAfterLoss)> _seen = [];

    [Fact]
    public async Task Change_that_loses_a_race_is_applied_to_the_winners_value()
    {
        await AddAsync(New(new(1)), 'a');

        Assert.Equal("arb", await AddAsync(New(new(2)), 'b', Once(Overtake)));
        Assert.Equal("arb", await ReadAsync());
    }

    [Theory, InlineData(1), InlineData(3)]
    public async Task Change_that_loses_every_race_fails_after_its_attempts(int attempts)
    {
        await AddAsync(New(new(1)), 'a');
        var pauses = new List<int>();

        await Assert.ThrowsAnyAsync<ReplicationException>(() => AddAsync(New(new(attempts) { BeforeRetryAsync = Do(pauses.Add) }), 'b', Overtake));

        Assert.Equal(Enumerable.Range(1, attempts - 1), pauses);
        Assert.Equal("a" + new string('r', attempts), await ReadAsync());
    }

    [Fact]
    public async Task Change_with_an_unknown_outcome_finds_its_own_result()
    {
        await AddAsync(New(new(1)), 'a');

        await AddAsync(New(new(2) { BeforeRetryAsync = Do(_ => LoseAnswers(false)) }), 'b', Once(() => LoseAnswers(true)));

        Assert.Equal(["", "a", "ab"], _seen.Select(one => one.Text));
        Assert.Equal("ab", await ReadAsync());
    }

    [Fact]
    public async Task Change_that_must_not_be_repeated_reports_an_unknown_outcome()
    {
        await AddAsync(New(new(1)), 'a');

        await Assert.ThrowsAsync<OutcomeUnknownException>(() => AddAsync(New(UpdateLoop.AtMostOnce(5)), 'b', () => LoseAnswers(true)));
    }

    [Fact]
    public async Task Leader_acquires_again_only_after_a_rival_and_writes_only_a_change()
    {
        var update = New(new(1));
        foreach (var letter in "abb")
            await AddAsync(update, letter);
        Assert.Equal((1, 2L), (update.Acquisitions, _cluster.RecordAt(0, Name)!.Accepted.Version));

        Overtake();

        Assert.Equal(("abrc", 2), (await AddAsync(update, 'c'), update.Acquisitions));
    }

    [Fact]
    public async Task Undecided_register_continues_from_its_remains_only_if_the_loss_is_accepted()
    {
        await AddAsync(New(new(1)), 'a');
        await AddAsync(New(new(1)), 'b');
        foreach (var store in _cluster.Stores.Take(2))
            store.Damage(new BlobKey(Name), static bytes => [.. bytes[..^1], (byte)(bytes[^1] ^ 1)]);
        _seen.Clear();

        await Assert.ThrowsAsync<CorruptReplicasException>(() => AddAsync(New(new(5)), 'x'));
        await AddAsync(NewAcceptingLoss(), 'c');

        Assert.Equal(("ab", true), Assert.Single(_seen));
        Assert.Equal("abc", await ReadAsync());
    }

    [Fact]
    public async Task Unreachable_register_is_not_taken_for_a_lost_one()
    {
        await AddAsync(New(new(1)), 'a');
        _cluster.Lose(0);
        _cluster.Lose(1);
        var update = NewAcceptingLoss();

        await Assert.ThrowsAsync<QuorumUnavailableException>(() => AddAsync(update, 'b', () => Assert.Fail("The value is unknown.")));
        Assert.Equal(1, update.Acquisitions);
    }

    [Fact]
    public async Task Conditional_write_is_repeated_until_it_is_done_or_has_no_attempt_left()
    {
        var (loop, calls) = (UpdateLoop.AtMostOnce(3), 0);

        Assert.Equal(3, await RunAsync());
        await Assert.ThrowsAsync<QuorumUnavailableException>(RunAsync);
        Assert.Equal(6, calls);

        Task<int> RunAsync() => loop.RunConditionalAsync(Name, () => Task.FromResult((++calls == 3, calls)), CancellationToken.None);
    }

    private static string TextOf(RegisterValue? value) => value is null ? "" : Encoding.UTF8.GetString(value.Payload.Span);

    private static Action Once(Action? action) => () => Interlocked.Exchange(ref action, null)?.Invoke();

    private static Func<int, ReplicationException, CancellationToken, Task> Do(Action<int> action) => (attempt, _, _) =>
    {
        action(attempt);
        return Task.CompletedTask;
    };

    private RegisterUpdate New(UpdateLoop loop) => new(_cluster.NewRegister(Name), _cluster.Ids, loop);

    private RegisterUpdate NewAcceptingLoss() => new(_cluster.NewRegister(Name), _cluster.Ids, new(5)) { AcceptsLoss = _ => true };

    private Task<string> AddAsync(RegisterUpdate update, char letter, Action? beforeWrite = null) => _cluster.DriveAsync(update.ChangeAsync<string>(
        current =>
        {
            var text = TextOf(current.Value);
            _seen.Add((text, current.IsAfterLoss));
            beforeWrite?.Invoke();
            return text.Contains(letter, StringComparison.Ordinal) ? (null, text) : (Encoding.UTF8.GetBytes(text + letter), text + letter);
        },
        CancellationToken.None));

    // Stores without latency complete every request synchronously.
    private void Overtake() => Assert.True(
        New(new(1)).ChangeAsync<int>(current => (Encoding.UTF8.GetBytes(TextOf(current.Value) + "r"), 0), CancellationToken.None).IsCompletedSuccessfully);

    private void LoseAnswers(bool isOn)
    {
        foreach (var store in _cluster.Faults)
            (store.LosesAnswers, store.FailsRead) = (isOn, _ => isOn);
    }

    private async Task<string> ReadAsync() => TextOf((await _cluster.DriveAsync(New(new(1)).ReadAsync(CancellationToken.None))).Value);
}

using OrleansPim.Replication;
using OrleansPim.Replication.Pacing;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Vault.Storage;

/// <summary>The vault for a full restore, a repair or a pruning: requests wait for their turn, and are repeated while the storage is busy.</summary>
/// <remarks>
/// A file's name determines its content, so repeating any request is harmless. A file is unreadable only after it has failed with an error for
/// <see cref="UnreadableAfter"/>, counting only the time in which another file could be read. Thread-safe.
/// </remarks>
internal sealed class PacedVault(IPrunableVault store, TimeProvider time, IIdSource ids) : IPrunableVault, IDisposable
{
    public static readonly TimeSpan UnreadableAfter = TimeSpan.FromMinutes(2);

    private const int MaximumRemembered = 10_000;

    /// <summary>After this many failures of a file, other files are read to distinguish an unreadable file from an outage.</summary>
    private const int FailuresBeforeProbing = 3;

    private readonly Lock _gate = new();

    // Files known to be unreadable are not retried: a pack is read once for each subscriber in it, and each read would take minutes.
    private readonly HashSet<string> _unreadable = new(StringComparer.Ordinal);
    private string? _failing;

    public string Place => store.Place;

    /// <summary>The storage without pacing.</summary>
    public IPrunableVault Storage => store;

    private StorePace Pace { get; } = new(
        "The vault", time, ids, static message => new VaultUnavailableException(message) { Answer = StoreAnswer.Silent, IsUnreadable = false });

    // Page by page, because a listing of many pages would seldom succeed as a whole.
    public async Task<IReadOnlyList<VaultFile>> ListAsync(string folder, CancellationToken cancellationToken) =>
        await this.ListAfterAsync(folder, $"{folder}/", cancellationToken).ToListAsync(cancellationToken);

    public Task<VaultPage> ListPageAsync(string folder, PageStart start, CancellationToken cancellationToken) =>
        Pace.SendAsync(isWrite: false, () => store.ListPageAsync(folder, start, cancellationToken), Classify, cancellationToken);

    public Task<bool> TryCreateAsync(string name, IReadOnlyList<ReadOnlyMemory<byte>> content, CancellationToken cancellationToken) =>
        Pace.SendAsync(isWrite: true, () => store.TryCreateAsync(name, content, cancellationToken), Classify, cancellationToken);

    public Task<bool> TryDeleteAsync(string name, CancellationToken cancellationToken) =>
        Pace.SendAsync(isWrite: true, () => store.TryDeleteAsync(name, cancellationToken), Classify, cancellationToken);

    public async Task<byte[]?> ReadAsync(string name, long offset, int length, CancellationToken cancellationToken)
    {
        // How long this file has failed while others could be read (alone), and while they failed too (inOutage).
        var (alone, inOutage) = (TimeSpan.Zero, TimeSpan.Zero);
        for (var failures = 0; ; failures++)
        {
            var began = time.GetTimestamp();
            try
            {
                return await ReadWhileBusyAsync(name, offset, length, cancellationToken);
            }
            catch (VaultUnavailableException failure) when (
                failure is { Answer: StoreAnswer.Failed or StoreAnswer.Locked } or { Answer: null, InnerException: IOException })
            {
                if (IsUnreadable(name, isProven: alone >= UnreadableAfter) || inOutage >= StorePace.Outage)
                    throw Conclude(name, failure, isUnreadable: inOutage < StorePace.Outage);
                _failing = $"The file {name} cannot be read, and is tried again. {failure.Message}";

                // The duration of an attempt is capped, because it includes waits for a busy storage, which say nothing about the file.
                var (attempt, pause) = (time.GetElapsedTime(began), Pace.PauseAfter(failures, failure.RetryAfter));
                await Task.Delay(pause, time, cancellationToken);
                var failing = pause + (attempt < StorePace.Silence ? attempt : StorePace.Silence);
                if (failures >= FailuresBeforeProbing)
                    (alone, inOutage) = await ReadsOthersAsync(name, cancellationToken) ? (alone + failing, TimeSpan.Zero) : (alone, inOutage + failing);
            }
            catch (VaultUnavailableException failure) when (failure.IsBusy || failure.Answer == StoreAnswer.Misconfigured)
            {
                throw Conclude(name, failure, isUnreadable: false);
            }
        }
    }

    /// <inheritdoc cref="StorePace.TakeReport"/>
    public string? TakeReport() => Pace.TakeReport() ?? Interlocked.Exchange(ref _failing, null);

    public void Dispose() => (store as IDisposable)?.Dispose();

    private static StoreFailure? Classify(Exception exception) =>
        exception is VaultUnavailableException { Answer: { } answer } failure ? new StoreFailure(answer, failure.Message, failure.RetryAfter) : null;

    private static VaultUnavailableException Conclude(string name, VaultUnavailableException failure, bool isUnreadable) =>
        new($"{failure.Message.TrimEnd('.')}. The file is {name}.", failure) { Answer = failure.Answer, IsUnreadable = isUnreadable };

    private Task<byte[]?> ReadWhileBusyAsync(string name, long offset, int length, CancellationToken cancellationToken) => Pace.SendAsync(
        isWrite: false, () => store.ReadAsync(name, offset, length, cancellationToken),
        static exception => exception is VaultUnavailableException { IsBusy: true } ? Classify(exception) : null, cancellationToken);

    private bool IsUnreadable(string name, bool isProven)
    {
        lock (_gate)
        {
            if (isProven && _unreadable.Count < MaximumRemembered)
                _unreadable.Add(name);
            return isProven || _unreadable.Contains(name);
        }
    }

    private async Task<bool> ReadsOthersAsync(string name, CancellationToken cancellationToken)
    {
        foreach (var probe in CheckedReads.Probes.Where(probe => probe != name))
        {
            try
            {
                await ReadWhileBusyAsync(probe, 0, 1, cancellationToken);
                return true;
            }
            catch (VaultUnavailableException failure) when (!failure.IsBusy)
            {
                // This file may be unreadable too. If all are, the caller reports its own failure as an outage.
            }
        }

        return false;
    }
}

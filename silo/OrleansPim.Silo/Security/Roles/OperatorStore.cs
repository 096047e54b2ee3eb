using System.Security.Cryptography;
using System.Text;
using OrleansPim.Clustering.Documents;
using OrleansPim.Contracts.Errors;
using OrleansPim.Replication;
using OrleansPim.Replication.Errors;

namespace OrleansPim.Silo.Security.Roles;

/// <summary>Who may use the administration: read from the quorum, so that every silo and gateway sees a revocation within seconds.</summary>
/// <remarks>Thread-safe. The list is read only when somebody comes with a token: an idle deployment asks for nothing.</remarks>
internal sealed class OperatorStore(DocumentPool documents, TimeProvider time)
{
    /// <summary>How long the list that was read last is taken for the present one.</summary>
    public static readonly TimeSpan Freshness = TimeSpan.FromSeconds(2);

    /// <summary>How long the list that was read last still opens doors while no quorum answers: repairs are needed just then.</summary>
    public static readonly TimeSpan Emergency = TimeSpan.FromHours(1);

    /// <summary>How long a reading may take before the list that was read last has to do.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(5);

    /// <summary>How every token begins; anything else is refused without asking the regions.</summary>
    public const string TokenPrefix = "pim-";

    private readonly SharedDocument<OperatorList> _document = ListIn(documents);
    private readonly AsyncLock _turn = new();
    private volatile Reading? _last;

    /// <summary>The list itself, for those who keep it elsewhere and bring it back.</summary>
    public static SharedDocument<OperatorList> ListIn(DocumentPool documents) => new(documents, "trust/operators", OperatorList.Empty);

    /// <summary>Finds out whose token this is.</summary>
    /// <returns>The person; <see langword="null"/> if the token opens nothing.</returns>
    /// <exception cref="ReplicationException">It cannot be told now.</exception>
    public async Task<Caller?> FindAsync(string token, CancellationToken cancellationToken)
    {
        if (await FindEntryAsync(token, cancellationToken) is not { } entry || !entry.IsValid(time.GetUtcNow()))
            return null;

        // Everybody is told before it does anything.
        if (entry is { IsSpare: true, OpenedAt: null })
            await ChangeAsync(list => list.Open(entry.Name, time.GetUtcNow()), cancellationToken);
        return new Caller(entry.Name, entry.MayActAs) { IsSpare = entry.IsSpare, Share = entry.Share };
    }

    /// <summary>Finds out whose token this was, if it opens nothing any more.</summary>
    /// <returns>The person; <see langword="null"/> if it was nobody's, or still opens something.</returns>
    /// <exception cref="ReplicationException">It cannot be told now.</exception>
    public async Task<OperatorEntry?> FindFormerAsync(string token, CancellationToken cancellationToken) =>
        await FindEntryAsync(token, cancellationToken) is { } entry && !entry.IsValid(time.GetUtcNow()) ? entry : null;

    /// <summary>All of them, as they are at most <see cref="Freshness"/> ago; older while no quorum answers.</summary>
    /// <exception cref="ReplicationException">It cannot be told now.</exception>
    public async Task<OperatorList> GetAsync(CancellationToken cancellationToken)
    {
        if (_last is { } last && time.GetElapsedTime(last.At) < Freshness)
            return last.List;
        await _turn.TakeAsync(cancellationToken);
        try
        {
            return _last is { } read && time.GetElapsedTime(read.At) < Freshness ? read.List : await ReadAsync(cancellationToken);
        }
        finally
        {
            _turn.Release();
        }
    }

    /// <summary>Names somebody.</summary>
    /// <returns>The token, which nobody can read again; <see langword="null"/> if the name is taken.</returns>
    /// <exception cref="ReplicationException">Nothing was done, or it cannot be told.</exception>
    public Task<string?> AddAsync(string name, OperatorRole role, string by, TimeSpan validity, CancellationToken cancellationToken) =>
        AddAsync(now => new OperatorEntry(name, role, string.Empty, now, by, now + validity), isApproved: true, cancellationToken);

    /// <summary>Names somebody, unless that <see cref="OperatorList.NeedsApproval"/> by now. So simultaneous requests cannot all pass.</summary>
    /// <inheritdoc cref="AddAsync(string, OperatorRole, string, TimeSpan, CancellationToken)"/>
    /// <exception cref="InvalidException">It needs approval.</exception>
    public Task<string?> AddUnapprovedAsync(string name, OperatorRole role, string by, TimeSpan validity, CancellationToken cancellationToken) =>
        AddAsync(now => new OperatorEntry(name, role, string.Empty, now, by, now + validity), isApproved: false, cancellationToken);

    /// <summary>Makes a spare token, which belongs to nobody and works until it is revoked: an envelope is opened years later, and just when nobody can make another.</summary>
    /// <inheritdoc cref="AddAsync(string, OperatorRole, string, TimeSpan, CancellationToken)"/>
    public Task<string?> AddSpareAsync(string name, string by, CancellationToken cancellationToken) =>
        AddAsync(
            now => new OperatorEntry(name, OperatorRole.Viewer, string.Empty, now, by, DateTimeOffset.MaxValue) { IsSpare = true },
            isApproved: true,
            cancellationToken);

    /// <summary>Remembers an owner who came by the company's sign-in, so that grave orders need two people once there are two.</summary>
    /// <exception cref="ReplicationException">It cannot be remembered now.</exception>
    public async Task RememberAsync(string owner, CancellationToken cancellationToken)
    {
        var now = time.GetUtcNow();
        var known = await GetAsync(cancellationToken);
        if (!ReferenceEquals(known.Remember(owner, now), known))
            await ChangeAsync(list => list.Remember(owner, now), cancellationToken);
    }

    /// <summary>Sets the share of a program.</summary>
    /// <returns><see langword="false"/> if no program of that name has a valid token.</returns>
    /// <exception cref="ReplicationException">Nothing was done, or it cannot be told.</exception>
    /// <exception cref="InvalidException">It would raise the share without approval, because the token or its share has just changed.</exception>
    public async Task<bool> GrantAsync(string name, int share, bool isApproved, CancellationToken cancellationToken) => await ChangeAsync(
        list => isApproved || share <= list.ShareOf(name, time.GetUtcNow()) ? list.Grant(name, share, time.GetUtcNow()) : throw Unapproved(),
        cancellationToken) is not null;

    /// <summary>Makes somebody's token worthless, and keeps an owner out who comes by the company's sign-in.</summary>
    /// <returns><see langword="false"/> if there is nobody of that name.</returns>
    /// <exception cref="ReplicationException">Nothing was done, or it cannot be told.</exception>
    public async Task<bool> RevokeAsync(string name, CancellationToken cancellationToken) =>
        await ChangeAsync(list => list.Revoke(name, time.GetUtcNow()), cancellationToken) is not null;

    private async Task<string?> AddAsync(Func<DateTimeOffset, OperatorEntry> name, bool isApproved, CancellationToken cancellationToken)
    {
        var (token, now) = (TokenPrefix + Convert.ToHexStringLower(RandomNumberGenerator.GetBytes(32)), time.GetUtcNow());
        var entry = name(now) with { TokenHash = HashOf(token) };
        return await ChangeAsync(Add, cancellationToken) is null ? null : token;

        OperatorList? Add(OperatorList list) =>
            isApproved || !list.NeedsApproval(entry.Name, entry.Role, entry.NamedBy, now) ? list.Add(entry, now) : throw Unapproved();
    }

    private static InvalidException Unapproved() =>
        new(InvalidReason.Limit, "The list of operators has just changed, so this action needs approval now. Run the command again in a few seconds.");

    private static string HashOf(string token) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(token)));

    private async Task<OperatorEntry?> FindEntryAsync(string token, CancellationToken cancellationToken)
    {
        if (!token.StartsWith(TokenPrefix, StringComparison.Ordinal))
            return null;
        var hash = HashOf(token);
        return (await GetAsync(cancellationToken)).Entries.FirstOrDefault(
            one => CryptographicOperations.FixedTimeEquals(Encoding.ASCII.GetBytes(one.TokenHash), Encoding.ASCII.GetBytes(hash)));
    }

    private async Task<OperatorList?> ChangeAsync(Func<OperatorList, OperatorList?> change, CancellationToken cancellationToken)
    {
        var list = await _document.ChangeAsync(change, cancellationToken);

        // The next request reads it anew, whichever change was last.
        _last = null;
        return list;
    }

    private async Task<OperatorList> ReadAsync(CancellationToken cancellationToken)
    {
        var (former, began) = (_last, time.GetTimestamp());
        using var limit = new CancellationTokenSource(Patience, time);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancellationToken);
        try
        {
            var list = await _document.ReadAsync(stop.Token);
            _last = new Reading(list, began);
            return list;
        }
        catch (Exception exception) when (exception is ReplicationException || (exception is OperationCanceledException && !cancellationToken.IsCancellationRequested))
        {
            if (former is not null && time.GetElapsedTime(former.At) < Emergency)
                return former.List;
            throw exception as ReplicationException ?? new QuorumUnavailableException(
                $"The regions did not return the operator list within {Patience.TotalSeconds:0} s.");
        }
    }

    private sealed record Reading(OperatorList List, long At);
}

using OrleansPim.Gateway.Dav.Dispatch;
using OrleansPim.Gateway.Dav.Resources;
using OrleansPim.Gateway.Dav.Rfc6578Sync;
using OrleansPim.Gateway.Requests;

namespace OrleansPim.Gateway.Dav.Rfc4918Locking;

/// <summary>The <c>If</c> header: a request's preconditions and submitted lock tokens (RFC 4918 section 10.4).</summary>
/// <param name="Lists">The lists of conditions, of which at least one must hold.</param>
internal sealed record IfHeader(IReadOnlyList<IfList> Lists)
{
    /// <summary>The most conditions of one header, in all its lists.</summary>
    public const int MaximumConditions = 256;

    /// <summary>All tokens in the header. A client may change a locked resource by submitting the lock's token in any list.</summary>
    public IEnumerable<string> Tokens => Lists.SelectMany(list => list.Conditions).Select(condition => condition.Token).OfType<string>();

    /// <returns><see langword="null"/> if there is no such header.</returns>
    /// <exception cref="HttpRefusal">It is malformed.</exception>
    public static IfHeader? Read(HttpRequest request)
    {
        var header = request.Headers["If"].ToString();
        if (header.Length == 0)
            return null;
        var lists = new List<IfList>();
        string? resource = null;
        var left = MaximumConditions;
        var rest = header.AsSpan().Trim();
        while (!rest.IsEmpty)
        {
            if (rest[0] == '<')
                resource = Take(ref rest, '<', '>');
            else if (rest[0] == '(')
                lists.Add(new IfList(resource, ReadConditions(Take(ref rest, '(', ')'), ref left)));
            else
                throw Malformed();
            rest = rest.TrimStart();
        }
        return lists.Count > 0 ? new IfHeader(lists) : throw Malformed();
    }

    private static List<IfCondition> ReadConditions(string list, ref int left)
    {
        var conditions = new List<IfCondition>();
        var rest = list.AsSpan().Trim();
        while (!rest.IsEmpty)
        {
            var isNegated = rest.StartsWith("Not", StringComparison.OrdinalIgnoreCase);
            if (isNegated)
                rest = rest[3..].TrimStart();
            if (rest.IsEmpty || left-- == 0)
                throw Malformed();
            conditions.Add(rest[0] switch
            {
                '<' => new IfCondition(isNegated, Take(ref rest, '<', '>'), null),
                '[' => new IfCondition(isNegated, null, Take(ref rest, '[', ']').Trim()),
                _ => throw Malformed(),
            });
            rest = rest.TrimStart();
        }
        return conditions.Count > 0 ? conditions : throw Malformed();
    }

    /// <summary>Consumes the text between two delimiters. A closing delimiter inside a token or a quoted ETag is ignored.</summary>
    private static string Take(ref ReadOnlySpan<char> rest, char open, char close)
    {
        var isQuoted = false;
        var inToken = false;
        for (var index = 1; index < rest.Length; index++)
        {
            var character = rest[index];
            isQuoted ^= character == '"';
            if (character == close && !isQuoted && !inToken)
            {
                var taken = rest[1..index].ToString();
                rest = rest[(index + 1)..];
                return taken;
            }
            if (open == '(' && !isQuoted)
                inToken = character == '<' || (inToken && character != '>');
        }
        throw Malformed();
    }

    private static HttpRefusal Malformed() => HttpRefusal.BadRequest("The If header is malformed.");
}

/// <summary>One parenthesised list of an <c>If</c> header: it holds if all its conditions do.</summary>
/// <param name="Resource">The URL that the list applies to; <see langword="null"/> for the request's URL.</param>
/// <param name="Conditions">At least one.</param>
internal sealed record IfList(string? Resource, IReadOnlyList<IfCondition> Conditions);

/// <summary>One condition of an <c>If</c> header.</summary>
/// <param name="IsNegated">Whether it must not hold.</param>
/// <param name="Token">A lock's token; <see langword="null"/> when <paramref name="ETag"/> is given.</param>
/// <param name="ETag">An entity tag, quotes and all.</param>
internal readonly record struct IfCondition(bool IsNegated, string? Token, string? ETag);

/// <summary>Tells whether an <c>If</c> header holds (RFC 4918 section 10.4), reading each resource once however many conditions are about it.</summary>
/// <remarks>For one request; not thread-safe.</remarks>
internal sealed class IfJudgement(DavCall call, IReadOnlyList<ActiveLock> locks, SyncTokenCodec syncTokens)
{
    private readonly Dictionary<(CollectionId Collection, ItemName Item), ETag?> _tags = [];
    private SubscriberInfo? _info;

    public async ValueTask<bool> HoldsAsync(IfHeader header)
    {
        foreach (var list in header.Lists)
        {
            var path = list.Resource is null ? call.Path : PathOf(call.ToOwn(list.Resource));
            var holds = true;
            foreach (var condition in list.Conditions)
                holds = holds && condition.IsNegated != await HoldsAsync(path, condition);
            if (!holds)
                continue;
            BindTo(path, list);
            return true;
        }
        return false;
    }

    /// <summary>
    /// Records the item's ETag, so that the grain checks it again at the commit. The ETag read here may be seconds old, and another device may write in
    /// between.
    /// </summary>
    private void BindTo(DavPath? path, IfList list)
    {
        if (path is { } own && own == call.Path && list.Conditions.Any(condition => condition.ETag is not null)
            && _tags.GetValueOrDefault((own.Collection, own.Item)) is { } tag)
        {
            call.JudgedTag = tag;
        }
    }

    private async ValueTask<bool> HoldsAsync(DavPath? resource, IfCondition condition)
    {
        if (resource is not { } path)
            return false;
        if (condition.Token is { } token)
        {
            return locks.Any(held => held.Token == token && held.Covers(path.Href))
                || (path.Kind == DavPathKind.Collection && await IsStateAsync(path.Collection, token));
        }
        return path.Kind == DavPathKind.Item && path.Owner == call.Subscriber.Id
            && await TagOfAsync(path) is { } tag && EntityTags.IsSame(condition.ETag, tag);
    }

    /// <returns><see langword="null"/> if there is no such item.</returns>
    private async ValueTask<ETag?> TagOfAsync(DavPath path)
    {
        if (_tags.TryGetValue((path.Collection, path.Item), out var known))
            return known;
        var item = await call.Subscriber.GetItemAsync(path.Collection, path.Item, call.Cancellation);
        var tag = item?.Info.ETag;
        _tags.Add((path.Collection, path.Item), tag);
        return tag;
    }

    /// <summary>Whether a token is the collection's current sync token (RFC 6578 section 5).</summary>
    private async ValueTask<bool> IsStateAsync(CollectionId id, string text)
    {
        if (syncTokens.Read(call.Subscriber.Id, id, text) is not { } token)
            return false;
        _info ??= await call.Subscriber.GetInfoAsync(ReadConsistency.Bounded, call.Cancellation);
        return CollectionLookup.Find(_info, id) is { } collection && token == SyncToken.Of(_info, collection);
    }

    /// <summary>Parses a list's URL. An invalid or unknown one is unmapped, and matches no token or ETag (RFC 4918 section 10.4.4).</summary>
    private static DavPath? PathOf(string resource) => DavPath.TryParse(resource, out var path) is null ? path : null;
}

using Google.Protobuf;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Seals.Wire;

namespace OrleansPim.Replication.Seals.Encryption;

/// <summary>The data keys of a deployment, each wrapped (encrypted) under other keys. The ring is part of its configuration.</summary>
/// <remarks>
/// A data key that has ever been active is wrapped under its successor, and that wrap is never removed (rule K1). So the active key opens all others. It is
/// derived from an integrity key, and also wrapped under the secrets of each pair of regions. Methods that change nothing return this instance.
/// </remarks>
/// <param name="Active">The key of new writes; <see langword="null"/> while encryption is requested but has not begun.</param>
/// <param name="Wraps">The wrapped keys.</param>
internal sealed record KeyRing(RecordKeyId? Active, IReadOnlyList<KeyWrap> Wraps)
{
    /// <summary>The limit for <see cref="RestartedFor"/>.</summary>
    private const int MaximumRestarts = 16;

    private const int IncarnationLength = 16;

    /// <summary>A ring without keys. It already keeps older versions out (rule K4).</summary>
    public static KeyRing Requested { get; } = new(Active: null, []);

    /// <summary>Whether blobs may be under keys that the ring does not name, because it replaces a lost one.</summary>
    public bool MayLackKeys { get; init; }

    /// <summary>Grows whenever a conversion (the rewrite of stored blobs under the active key) begins, as at each change of that key.</summary>
    public long Generation { get; init; }

    /// <summary>Whether all blobs were found or rewritten under the active key, except the photos of <see cref="KeepsPhotos"/>.</summary>
    public bool IsConverted { get; init; }

    /// <summary>Whether a rotation is unfinished, so that records may still be sealed with an earlier key.</summary>
    public bool IsRotating { get; init; }

    /// <summary>Whether photos stay under earlier keys. Those in plaintext are converted anyway.</summary>
    public bool KeepsPhotos { get; init; }

    /// <summary>Whether photos are kept and none is in plaintext, so that a conversion need not read them.</summary>
    public bool SkipsPhotos { get; init; }

    /// <summary>The integrity keys that authenticate nothing any more (rule K6). Their data keys stay in the ring.</summary>
    public IReadOnlyList<RetiredKey> Retired { get; init; } = [];

    /// <summary>The latest incarnations whose rebuilds have restarted the conversion.</summary>
    public IReadOnlyList<Guid> RestartedFor { get; init; } = [];

    /// <summary>Identifies this use of the active key in the progress of a conversion. Never 0.</summary>
    public ulong Stamp => Math.Max(1, unchecked(Active.GetValueOrDefault().Value + (ulong)Generation));

    /// <summary>Returns a ring without keys, in place of one that was lost.</summary>
    /// <param name="version">
    /// A configuration version above all lost ones. A generation grows no faster than the version, so no surviving result of a conversion has a new stamp.
    /// </param>
    public static KeyRing Recreated(long version) => Requested with { MayLackKeys = true, Generation = version };

    /// <summary>Whether blobs may have been written under a key.</summary>
    public bool HasUsed(RecordKeyId key) => Active == key || Wraps.Any(wrap => wrap.Key == key);

    /// <summary>Lets one data key open another.</summary>
    public KeyRing Wrapping(DataKey key, DataKey opener) =>
        key.Id == opener.Id || Wraps.Any(wrap => wrap.Key == key.Id && wrap.Opener == opener.Id)
            ? this
            : this with { Wraps = [.. Wraps, KeyWrap.Of(key, opener, pair: null)] };

    /// <summary>Changes the active key. <see cref="Wrapping"/> of the former must precede, and <see cref="Rewrapped"/> must follow in the same write.</summary>
    public KeyRing Activating(RecordKeyId next) =>
        RewritingPhotos() with { Active = next, Wraps = [.. Wraps.Where(wrap => wrap.Pair is null)] };

    /// <summary>Begins a conversion of all blobs.</summary>
    public KeyRing RewritingPhotos() => Reconverting() with { KeepsPhotos = false, SkipsPhotos = false };

    /// <summary>Retires those of the integrity keys that are not the active one.</summary>
    public KeyRing Retiring(IEnumerable<RecordKey> keys) =>
        keys.Where(key => key.Id != Active).Select(RetiredKey.Of).Except(Retired).ToList() is { Count: > 0 } more
            ? this with { Retired = [.. Retired, .. more] }
            : this;

    /// <summary>Begins another conversion to the same key. The new <see cref="Stamp"/> voids the results of the previous one.</summary>
    public KeyRing Reconverting() => this with { Generation = Generation + 1, IsConverted = false };

    /// <summary>Begins another conversion for a store that is being rebuilt, and records its incarnation.</summary>
    public KeyRing ReconvertingFor(Guid incarnation) =>
        Reconverting() with { RestartedFor = [.. RestartedFor.TakeLast(MaximumRestarts - 1), incarnation] };

    /// <summary>Drops the pair wraps of regions whose secrets may have changed.</summary>
    public KeyRing Without(IReadOnlyCollection<string> regions) =>
        this with { Wraps = [.. Wraps.Where(wrap => wrap.Pair is not { } pair || !(regions.Contains(pair.First) || regions.Contains(pair.Second)))] };

    /// <summary>Wraps the active key for every pair of regions whose secrets are known, and drops the wraps of regions that have left.</summary>
    /// <param name="active">The active key.</param>
    /// <param name="regions">The names of the deployment's regions.</param>
    /// <param name="secrets">The secrets of their present incarnations. A pair with an unknown secret keeps the wrap that it has.</param>
    public KeyRing Rewrapped(DataKey active, IEnumerable<string> regions, IReadOnlyDictionary<string, ByteString> secrets)
    {
        var wraps = Wraps.Where(wrap => wrap.Pair is null).ToList();
        foreach (var pair in RegionPair.Of(regions))
        {
            var wrap = Wraps.FirstOrDefault(wrap => wrap.Pair == pair);
            if (pair.FindKey(secrets) is { } opener && wrap?.Opener != opener.Id)
                wrap = KeyWrap.Of(active, opener, pair);
            if (wrap is not null)
                wraps.Add(wrap);
        }

        return wraps.Count == Wraps.Count && wraps.TrueForAll(Wraps.Contains) ? this : this with { Wraps = wraps };
    }

    public KeyRingMessage ToMessage() => new()
    {
        ActiveKey = Active.GetValueOrDefault().Value,
        Generation = Generation,
        IsConverted = IsConverted,
        MayLackKeys = MayLackKeys,
        IsRotating = IsRotating,
        KeepsPhotos = KeepsPhotos,
        SkipsPhotos = SkipsPhotos,
        Retired = { Retired.Select(key => new RetiredKeyMessage { Key = key.Id.Value, Proof = key.Proof }) },
        RestartedFor = { RestartedFor.Select(incarnation => ByteString.CopyFrom(incarnation.ToByteArray())) },
        Wraps =
        {
            Wraps.Select(wrap => new KeyWrapMessage
            {
                Key = wrap.Key.Value,
                Envelope = wrap.Envelope,
                Regions = { wrap.Pair is { } pair ? (string[])[pair.First, pair.Second] : [] },
            }),
        },
    };

    /// <exception cref="CorruptReplicasException">The message is no valid ring.</exception>
    public static KeyRing Read(KeyRingMessage message) =>
        new(message.ActiveKey == 0 ? null : new RecordKeyId(message.ActiveKey), [.. message.Wraps.Select(ReadWrap)])
        {
            Generation = message.Generation,
            IsConverted = message.IsConverted,
            MayLackKeys = message.MayLackKeys,
            IsRotating = message.IsRotating,
            KeepsPhotos = message.KeepsPhotos,
            SkipsPhotos = message.SkipsPhotos,
            Retired = [.. message.Retired.Select(key => new RetiredKey(new RecordKeyId(key.Key), key.Proof))],
            RestartedFor = [.. message.RestartedFor.Select(ReadIncarnation)],
        };

    private static Guid ReadIncarnation(ByteString bytes) =>
        bytes.Length == IncarnationLength ? new Guid(bytes.Span) : throw new CorruptReplicasException("The key ring contains an invalid incarnation.");

    private static KeyWrap ReadWrap(KeyWrapMessage wrap) =>
        wrap.Envelope.Length == DataKey.Length + BlobEnvelope.Overhead && BlobEnvelope.KeyOf(wrap.Envelope.Span) is not null && wrap.Regions.Count is 0 or 2
            ? new KeyWrap(new RecordKeyId(wrap.Key), wrap.Envelope, wrap.Regions is [var first, var second] ? new(first, second) : null)
            : throw new CorruptReplicasException("The configuration contains an invalid key ring.");
}

/// <summary>One data key, encrypted under another key.</summary>
/// <param name="Key">The data key's id.</param>
/// <param name="Envelope">The data key's bytes, in a <see cref="BlobEnvelope"/>.</param>
/// <param name="Pair">The regions whose secrets open it; <see langword="null"/> if another data key does.</param>
internal sealed record KeyWrap(RecordKeyId Key, ByteString Envelope, RegionPair? Pair)
{
    /// <summary>The id of the key that opens it.</summary>
    public RecordKeyId Opener => BlobEnvelope.KeyOf(Envelope.Span).GetValueOrDefault();

    public static KeyWrap Of(DataKey key, DataKey opener, RegionPair? pair) =>
        new(key.Id, ByteString.CopyFrom(BlobEnvelope.Of(opener, NameOf(key.Id), key.Secret)), pair);

    /// <summary>Returns the data key, or <see langword="null"/> if <paramref name="opener"/> is the wrong key.</summary>
    public DataKey? TryOpen(DataKey opener) => BlobEnvelope.TryOpen(opener, NameOf(Key), Envelope.Span) is { } secret ? new DataKey(Key, secret) : null;

    // No blob's name has a space, so a wrap that is stored as a blob never opens.
    private static string NameOf(RecordKeyId key) => $"key {key}";
}

/// <summary>Two regions, in the ordinal order of their names.</summary>
internal readonly record struct RegionPair(string First, string Second)
{
    /// <summary>Returns all pairs.</summary>
    public static IEnumerable<RegionPair> Of(IEnumerable<string> regions)
    {
        var ordered = regions.Order(StringComparer.Ordinal).ToList();
        return ordered.SelectMany((first, index) => ordered.Skip(index + 1).Select(second => new RegionPair(first, second)));
    }

    /// <summary>Returns the pair's key, or <see langword="null"/> if one of the two secrets is unknown.</summary>
    public DataKey? FindKey(IReadOnlyDictionary<string, ByteString> secrets) =>
        secrets.TryGetValue(First, out var first) && secrets.TryGetValue(Second, out var second) ? DataKey.OfPair(first.Span, second.Span) : null;
}

using System.Text;

namespace OrleansPim.Contracts.Changes;

/// <summary>A request to change one subscriber's data. Its changes are committed atomically, as one ledger entry.</summary>
[GenerateSerializer, Immutable, Alias("pim.ChangeRequest")]
public sealed record ChangeRequest
{
    /// <summary>The maximum number of changes in a request.</summary>
    public const int MaximumChanges = 100;

    /// <summary>The maximum total size of the inline bodies in a request, in bytes (32 KiB).</summary>
    public const int MaximumBytes = 32 * 1024;

    /// <summary>The maximum stored size of a request, including names, UIDs and properties, in bytes (47 KiB).</summary>
    public const int MaximumStoredBytes = 47 * 1024;

    /// <summary>The maximum length of <see cref="Release"/>, in characters.</summary>
    public const int MaximumReleaseLength = 64;

    /// <summary>Gets the idempotency key. A retry must use the same id.</summary>
    [Id(0)]
    public required RequestId RequestId { get; init; }

    /// <summary>Gets the device on whose behalf the request is made.</summary>
    [Id(1)]
    public required DeviceId Device { get; init; }

    /// <summary>Gets the changes, in order: 1 to <see cref="MaximumChanges"/>.</summary>
    [Id(2)]
    public required IReadOnlyList<Change> Changes { get; init; }

    /// <summary>
    /// Gets the maximum total size of the subscriber's bodies after a change that increases it, in bytes, or <see langword="null"/> for no limit.
    /// </summary>
    [Id(3)]
    public long? Quota { get; init; }

    /// <summary>
    /// Gets a value indicating whether the request was sent before with an unknown outcome. If so, a refusal is recorded too, so that the earlier attempt
    /// cannot commit afterwards. After such a refusal, use a new id.
    /// </summary>
    [Id(4)]
    public bool IsRepeated { get; init; }

    /// <summary>
    /// Gets the software version of the caller, so that writes by a faulty client through healthy silos can be found too. A value that is
    /// <see langword="null"/> or longer than <see cref="MaximumReleaseLength"/> counts as unknown.
    /// </summary>
    [Id(5)]
    public string? Release { get; init; }

    /// <summary>Gets the user action that the request is part of. If <see langword="null"/>, the history groups the request by device, kind and time.</summary>
    [Id(35)]
    public ChangeBatch? Batch { get; init; }

    /// <summary>Returns the number of bytes of inline bodies that fit into one request, in addition to the names of its puts and deletions.</summary>
    public static int InlineBytesFor(IEnumerable<Change> changes) => Math.Min(MaximumBytes, MaximumStoredBytes - changes.Sum(LengthBesideBody));

    /// <summary>An upper bound of a change's stored size without an inline body: its names, its properties and the hashes of its content.</summary>
    private static int LengthBesideBody(Change change)
    {
        const int HashesAndOthers = 160;
        return HashesAndOthers + Encoding.UTF8.GetByteCount(change.Collection.Name) + change switch
        {
            PutItem put => Encoding.UTF8.GetByteCount(put.Name.Value) + Encoding.UTF8.GetByteCount(put.Uid ?? string.Empty) + put.ContentType.Length
                + (put.Properties is { } properties ? LengthOf(properties, put) : 0),
            DeleteItem delete => Encoding.UTF8.GetByteCount(delete.Name.Value),
            _ => 0,
        };

        static int LengthOf(IReadOnlyDictionary<string, string?> properties, PutItem put) =>
            Encoding.UTF8.GetByteCount($"{put.Collection.Name}{put.Name}") + properties.Sum(one => 32 + Encoding.UTF8.GetByteCount(one.Key + one.Value));
    }
}

using System.Text;

namespace OrleansPim.Contracts.Changes;

/// <summary>A change of one subscriber's data: all of it is committed as one entry, or nothing.</summary>
[GenerateSerializer, Immutable, Alias("pim.ChangeRequest")]
public sealed record ChangeRequest
{
    /// <summary>The most changes of one request.</summary>
    public const int MaximumChanges = 100;

    /// <summary>The most bytes of inline bodies in one request: 32 KiB.</summary>
    public const int MaximumBytes = 32 * 1024;

    /// <summary>The most bytes of one request as it is stored, with names, UIDs and properties: 47 KiB.</summary>
    public const int MaximumStoredBytes = 47 * 1024;

    /// <summary>The longest name of a release, in characters.</summary>
    public const int MaximumReleaseLength = 64;

    /// <summary>Names the intention; a retry carries the same.</summary>
    [Id(0)]
    public required RequestId RequestId { get; init; }

    /// <summary>The device on whose behalf it is made.</summary>
    [Id(1)]
    public required DeviceId Device { get; init; }

    /// <summary>What to change, in order: 1 to <see cref="MaximumChanges"/>.</summary>
    [Id(2)]
    public required IReadOnlyList<Change> Changes { get; init; }

    /// <summary>What the subscriber's bodies may add up to after a change that adds to them, in bytes; <see langword="null"/> for no limit.</summary>
    [Id(3)]
    public long? Quota { get; init; }

    /// <summary>
    /// Whether the same request was made before, with an answer that is not known: a refusal is then remembered as well, so that the earlier
    /// attempt is not done after it. Whoever is refused in this way asks again under a new id.
    /// </summary>
    [Id(4)]
    public bool IsRepeated { get; init; }

    /// <summary>
    /// The release of the program that asks, so that what a bad one wrote through good silos is found as well; <see langword="null"/> or longer than
    /// <see cref="MaximumReleaseLength"/> if it is not known.
    /// </summary>
    [Id(5)]
    public string? Release { get; init; }

    /// <summary>The user action that the request is part of; <see langword="null"/> lets the history group it by device, kind and time.</summary>
    [Id(35)]
    public ChangeBatch? Batch { get; init; }

    /// <summary>How many bytes of inline bodies fit into one request beside the names of its puts and deletions.</summary>
    public static int InlineBytesFor(IEnumerable<Change> changes) => Math.Min(MaximumBytes, MaximumStoredBytes - changes.Sum(LengthBesideBody));

    /// <summary>What a change takes of its entry without an inline body, at most: its names, and the hashes of a body that is stored apart.</summary>
    private static int LengthBesideBody(Change change)
    {
        const int HashesAndOthers = 160;
        return HashesAndOthers + Encoding.UTF8.GetByteCount(change.Collection.Name) + change switch
        {
            PutItem put => Encoding.UTF8.GetByteCount(put.Name.Value) + Encoding.UTF8.GetByteCount(put.Uid ?? string.Empty) + put.ContentType.Length,
            DeleteItem delete => Encoding.UTF8.GetByteCount(delete.Name.Value),
            _ => 0,
        };
    }
}

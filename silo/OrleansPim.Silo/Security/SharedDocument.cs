using System.Text.Json;
using OrleansPim.Clustering.Documents;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Silo.Security;

/// <summary>A document on the quorum that all silos and gateways share, as JSON.</summary>
/// <param name="documents">The registers.</param>
/// <param name="key">Where it lies.</param>
/// <param name="empty">What it is as long as nobody wrote it.</param>
/// <remarks>Thread-safe. What this release does not understand is never taken for empty.</remarks>
internal sealed class SharedDocument<T>(DocumentPool documents, string key, T empty)
    where T : class
{
    /// <summary>The form in which it is written; a release reads no higher one.</summary>
    public const int Format = 1;

    /// <summary>How often a change is decided again because somebody else was faster.</summary>
    public const int MaximumRaces = 20;

    private static readonly JsonSerializerOptions Json = new(JsonSerializerDefaults.Web);

    private readonly RegisterName _name = new(new BlobKey(key));

    /// <summary>Reads it, linearizably.</summary>
    /// <exception cref="ReplicationException">It cannot be told now.</exception>
    public async Task<T> ReadAsync(CancellationToken cancellationToken) => Read(await documents.ReadAsync(_name, cancellationToken));

    /// <summary>Reads it as it is written, to be kept elsewhere.</summary>
    /// <returns><see langword="null"/> if nobody ever wrote it.</returns>
    /// <exception cref="ReplicationException">It cannot be told now.</exception>
    public async Task<byte[]?> CopyAsync(CancellationToken cancellationToken) => (await documents.ReadAsync(_name, cancellationToken))?.Payload.ToArray();

    /// <summary>Lays a copy where nobody wrote anything yet; whatever is there stays.</summary>
    /// <returns>What it is now.</returns>
    /// <exception cref="CorruptReplicasException">This release does not understand the copy, and nothing was written.</exception>
    /// <exception cref="ReplicationException">It is not there, or it cannot be told: the same may be tried again.</exception>
    public async Task<T> BringBackAsync(ReadOnlyMemory<byte> copy, CancellationToken cancellationToken)
    {
        Parse(copy);
        if (await documents.ReadAsync(_name, cancellationToken) is null)
            await documents.TryWriteAsync(_name, expected: 0, copy, cancellationToken);
        return await ReadAsync(cancellationToken);
    }

    /// <summary>Changes it.</summary>
    /// <param name="change">
    /// Pure, and knows its own work: what it should be, from what it is. The same object means that nothing has to be written, <see langword="null"/> that it is refused.
    /// </param>
    /// <param name="cancellationToken">Stops the wait.</param>
    /// <returns>What it is now; <see langword="null"/> if the change was refused.</returns>
    /// <exception cref="ReplicationException">It was not changed, or it cannot be told.</exception>
    public async Task<T?> ChangeAsync(Func<T, T?> change, CancellationToken cancellationToken)
    {
        for (var race = 0; race < MaximumRaces; race++)
        {
            var value = await documents.ReadAsync(_name, cancellationToken);
            var before = Read(value);
            var after = change(before);
            if (after is null || ReferenceEquals(before, after))
                return after;
            if (await TryWriteAsync(value?.Version ?? 0, after, cancellationToken))
                return after;
        }

        throw new QuorumUnavailableException($"{_name} was changed concurrently {MaximumRaces} times; try again.");
    }

    /// <summary>Overwrites the document, even if it cannot be parsed.</summary>
    /// <exception cref="ReplicationException">It was not overwritten, or the outcome is unknown.</exception>
    public async Task ReplaceAsync(T value, CancellationToken cancellationToken)
    {
        if (!await TryWriteAsync((await documents.ReadAsync(_name, cancellationToken))?.Version ?? 0, value, cancellationToken))
            throw new OutcomeUnknownException($"{_name} was changed concurrently, or the response was lost.");
    }

    // Whether it was done is seen in what is there next: the change finds its own work.
    private async Task<bool> TryWriteAsync(long expected, T value, CancellationToken cancellationToken)
    {
        try
        {
            var bytes = JsonSerializer.SerializeToUtf8Bytes(new Envelope(Format, value), Json);
            return (await documents.TryWriteAsync(_name, expected, bytes, cancellationToken)).IsDone;
        }
        catch (OutcomeUnknownException)
        {
            return false;
        }
    }

    private T Read(RegisterValue? value) => value is null ? empty : Parse(value.Payload);

    private T Parse(ReadOnlyMemory<byte> payload)
    {
        try
        {
            // Its form first: what a newer release wrote may not even fit into this one's types.
            using var document = JsonDocument.Parse(payload);
            var format = document.RootElement.GetProperty("format").GetInt32();
            if (format > Format)
                throw new CorruptReplicasException($"{_name} has format {format}, but this version reads format {Format}. Use a newer version.");
            return document.RootElement.GetProperty("value").Deserialize<T>(Json) ?? throw new JsonException("The value is null.");
        }
        catch (Exception exception) when (exception is JsonException or InvalidOperationException or KeyNotFoundException or FormatException)
        {
            throw new CorruptReplicasException($"{_name} cannot be parsed: {exception.Message}");
        }
    }

    private sealed record Envelope(int Format, T Value);
}

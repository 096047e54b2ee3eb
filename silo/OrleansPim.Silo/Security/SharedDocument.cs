using System.Text.Json;
using OrleansPim.Clustering.Documents;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Silo.Security;

/// <summary>A document on the quorum that all silos and gateways share, as JSON.</summary>
/// <param name="documents">The registers.</param>
/// <param name="key">The register's key.</param>
/// <param name="empty">The value before the first write.</param>
/// <remarks>Thread-safe. A document that cannot be parsed is never read as empty.</remarks>
internal sealed class SharedDocument<T>(DocumentPool documents, string key, T empty)
    where T : class
{
    /// <summary>The format that this version writes, and the highest that it reads.</summary>
    public const int Format = 1;

    private const int MaximumAttempts = 20;

    private static readonly JsonSerializerOptions Json = new(JsonSerializerDefaults.Web);

    private readonly RegisterName _name = new(new BlobKey(key));

    /// <summary>Reads the document linearizably.</summary>
    /// <exception cref="ReplicationException">The document cannot be read now.</exception>
    public async Task<T> ReadAsync(CancellationToken cancellationToken) => (await ReadWithVersionAsync(cancellationToken)).Value;

    /// <summary>Like <see cref="ReadAsync"/>, with the register's version, which is 0 before the first write.</summary>
    public async Task<(T Value, long Version)> ReadWithVersionAsync(CancellationToken cancellationToken) =>
        Read(await documents.ReadAsync(_name, cancellationToken));

    /// <summary>Reads the stored bytes, for a backup.</summary>
    /// <returns><see langword="null"/> if the document was never written.</returns>
    /// <exception cref="ReplicationException">The document cannot be read now.</exception>
    public async Task<byte[]?> CopyAsync(CancellationToken cancellationToken) => (await documents.ReadAsync(_name, cancellationToken))?.Payload.ToArray();

    /// <summary>Restores a backup, unless the document exists.</summary>
    /// <returns>The current value.</returns>
    /// <exception cref="CorruptReplicasException">This release does not understand the copy, and nothing was written.</exception>
    /// <exception cref="ReplicationException">The copy may or may not be stored; repeat the call.</exception>
    public async Task<T> BringBackAsync(ReadOnlyMemory<byte> copy, CancellationToken cancellationToken)
    {
        Parse(copy);
        if (await documents.ReadAsync(_name, cancellationToken) is null)
            await documents.TryWriteAsync(_name, expected: 0, copy, cancellationToken);
        return await ReadAsync(cancellationToken);
    }

    /// <summary>Changes the document.</summary>
    /// <param name="change">
    /// A pure function that may be applied to its own result. It returns its argument to write nothing, or <see langword="null"/> to refuse.
    /// </param>
    /// <param name="cancellationToken">Stops the wait.</param>
    /// <returns>The current value; <see langword="null"/> if the change was refused.</returns>
    /// <exception cref="ReplicationException">The change may or may not be stored.</exception>
    public async Task<T?> ChangeAsync(Func<T, T?> change, CancellationToken cancellationToken) =>
        await ChangeWithVersionAsync(change, cancellationToken) is { IsRefused: false } result ? result.Value : null;

    /// <summary>Like <see cref="ChangeAsync"/>, but returns the current value and its version even if the change was refused.</summary>
    public Task<(T Value, long Version, bool IsRefused)> ChangeWithVersionAsync(Func<T, T?> change, CancellationToken cancellationToken)
    {
        return documents.ChangeAsync(_name, new(MaximumAttempts), Apply, cancellationToken);

        (byte[]?, (T, long, bool)) Apply(RegisterValue? value)
        {
            var (before, version) = Read(value);
            var after = change(before);
            return after is null || ReferenceEquals(before, after) ? (null, (before, version, after is null)) : (Serialize(after), (after, version + 1, false));
        }
    }

    /// <summary>Overwrites the document, even if it cannot be parsed.</summary>
    /// <exception cref="ReplicationException">It was not overwritten, or the outcome is unknown.</exception>
    public async Task ReplaceAsync(T value, CancellationToken cancellationToken)
    {
        var version = (await documents.ReadAsync(_name, cancellationToken))?.Version ?? 0;
        if (!(await documents.TryWriteAsync(_name, version, Serialize(value), cancellationToken)).IsDone)
            throw new OutcomeUnknownException($"{_name} was changed concurrently, or the response was lost.");
    }

    private static byte[] Serialize(T value) => JsonSerializer.SerializeToUtf8Bytes(new Envelope(Format, value), Json);

    private (T, long) Read(RegisterValue? value) => value is null ? (empty, 0) : (Parse(value.Payload), value.Version);

    private T Parse(ReadOnlyMemory<byte> payload)
    {
        try
        {
            // The format is checked first, because a newer version's value may not fit this version's types.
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

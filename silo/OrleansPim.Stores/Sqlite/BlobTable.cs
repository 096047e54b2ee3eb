using System.Buffers;
using System.Buffers.Binary;
using System.Globalization;
using OrleansPim.Replication.Stores;
using OrleansPim.Stores.Sqlite.Native;

namespace OrleansPim.Stores.Sqlite;

/// <summary>The table of blobs as one connection sees it.</summary>
/// <param name="connection">Where the statements run.</param>
/// <param name="session">A random id of this opening of the file; see <see cref="VersionNumber"/>.</param>
/// <remarks>Used by one thread at a time.</remarks>
internal sealed class BlobTable(SqliteConnection connection, long session)
{
    // Sorts after every key character, so a prefix followed by it is an upper bound for the keys with that prefix.
    private const string AboveEveryCharacter = "\x7f";

    // Sorts before every key character, so a key followed by it is a lower bound for the greater keys.
    private const string BelowEveryCharacter = " ";

    private readonly SqliteStatement _read = connection.Prepare(
        "SELECT session, number, content FROM blobs WHERE key = ?1");

    private readonly SqliteStatement _list = connection.Prepare(
        "SELECT key, session, number, length(content) FROM blobs WHERE key >= ?1 AND key < ?2 ORDER BY key");

    private readonly SqliteStatement _insert = connection.Prepare(
        "INSERT INTO blobs (key, session, number, content) VALUES (?1, ?2, ?3, ?4) ON CONFLICT (key) DO NOTHING");

    private readonly SqliteStatement _update = connection.Prepare(
        "UPDATE blobs SET session = ?2, number = ?3, content = ?4 WHERE key = ?1 AND session = ?5 AND number = ?6");

    private readonly SqliteStatement _delete = connection.Prepare(
        "DELETE FROM blobs WHERE key = ?1 AND session = ?2 AND number = ?3");

    private long _lastNumber;

    /// <summary>The connection that the table is seen through.</summary>
    public SqliteConnection Connection => connection;

    /// <summary>Returns a new, unique version.</summary>
    public VersionNumber NextVersion() => new(session, ++_lastNumber);

    /// <summary>Reads one blob.</summary>
    public Blob? Read(BlobKey key)
    {
        if (!_read.Bind(1, key).Step())
            return null;
        try
        {
            return new Blob(_read.Bytes(2), new VersionNumber(_read.Number(0), _read.Number(1)).ToBlobVersion());
        }
        finally
        {
            _read.Reset();
        }
    }

    /// <summary>Reads one page of a listing.</summary>
    public BlobPage List(string prefix, BlobKey? after, int limit)
    {
        var first = prefix;
        if (after is { } key && string.CompareOrdinal(key.Value, prefix) >= 0)
            first = key.Value + BelowEveryCharacter;

        var blobs = new List<BlobInfo>();
        _list.Bind(1, first).Bind(2, prefix + AboveEveryCharacter);
        try
        {
            while (_list.Step())
            {
                // A row with an invalid key was written by another program, and is skipped, as in a container.
                if (!BlobKey.IsValid(_list.Text(0)))
                    continue;
                if (blobs.Count == limit)
                    return new BlobPage(blobs, blobs[^1].Key);
                blobs.Add(CurrentLine());
            }
            return new BlobPage(blobs, null);
        }
        finally
        {
            _list.Reset();
        }
    }

    /// <summary>Writes a blob where there is none.</summary>
    /// <returns><see langword="false"/> if there is one.</returns>
    public bool TryInsert(BlobKey key, ReadOnlySpan<byte> content, VersionNumber version)
    {
        _insert.Bind(1, key).Bind(2, version.Session).Bind(3, version.Number).Bind(4, content).Run();
        return connection.Changes == 1;
    }

    /// <summary>Replaces a blob whose version is <paramref name="expected"/>.</summary>
    /// <returns><see langword="false"/> if there is none or it has another version.</returns>
    public bool TryUpdate(BlobKey key, ReadOnlySpan<byte> content, VersionNumber expected, VersionNumber version)
    {
        _update.Bind(1, key).Bind(2, version.Session).Bind(3, version.Number).Bind(4, content)
            .Bind(5, expected.Session).Bind(6, expected.Number).Run();
        return connection.Changes == 1;
    }

    /// <summary>Deletes a blob whose version is <paramref name="expected"/>.</summary>
    /// <returns><see langword="false"/> if there is none or it has another version.</returns>
    public bool TryDelete(BlobKey key, VersionNumber expected)
    {
        _delete.Bind(1, key).Bind(2, expected.Session).Bind(3, expected.Number).Run();
        return connection.Changes == 1;
    }

    private BlobInfo CurrentLine()
    {
        var version = new VersionNumber(_list.Number(1), _list.Number(2)).ToBlobVersion();
        return new BlobInfo(new BlobKey(_list.Text(0)), version, _list.Number(3));
    }
}

/// <summary>A version token as the row stores it.</summary>
/// <param name="Session">Random bits, drawn anew each time that the file is opened.</param>
/// <param name="Number">Counts the writes of that session from 1.</param>
/// <remarks>
/// Versions never repeat, because neither part is derived from the file. Deleting a blob, restoring an older copy of the file or
/// running a second process cannot make two writes share a session and a number.
/// </remarks>
internal readonly record struct VersionNumber(long Session, long Number)
{
    private const int HalfLength = 16;

    private static readonly SearchValues<char> Digits = SearchValues.Create("0123456789abcdef");

    /// <summary>The token that callers see: 32 lowercase hexadecimal digits.</summary>
    public BlobVersion ToBlobVersion()
    {
        Span<byte> bytes = stackalloc byte[2 * sizeof(long)];
        BinaryPrimitives.WriteInt64BigEndian(bytes, Session);
        BinaryPrimitives.WriteInt64BigEndian(bytes[sizeof(long)..], Number);
        return new BlobVersion(Convert.ToHexStringLower(bytes));
    }

    /// <summary>Parses a token; fails if it does not have this type's format.</summary>
    public static bool TryParse(BlobVersion version, out VersionNumber number)
    {
        number = default;
        var token = version.Token;
        if (token is not { Length: 2 * HalfLength } || token.AsSpan().ContainsAnyExcept(Digits))
            return false;
        number = new VersionNumber(ParseHalf(token.AsSpan(0, HalfLength)), ParseHalf(token.AsSpan(HalfLength)));
        return true;
    }

    private static long ParseHalf(ReadOnlySpan<char> digits) =>
        long.Parse(digits, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture);
}

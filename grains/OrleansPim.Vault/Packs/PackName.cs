using System.Globalization;
using OrleansPim.Replication.Blobs;

namespace OrleansPim.Vault.Packs;

/// <summary>The name of a pack: when it was written, so that names are in the order of writing, and the SHA-256 of all its bytes.</summary>
internal readonly record struct PackName(DateTimeOffset Time, BlobHash Sha256) : IComparable<PackName>
{
    /// <summary>The folder of all packs.</summary>
    public const string Folder = "packs";

    private const string TimeFormat = "yyyyMMdd'T'HHmmssfff'Z'";
    private const string Suffix = ".pack";

    /// <summary>The pack's path in the vault.</summary>
    public string Path => $"{Folder}/{this}";

    /// <summary>The path of a pack with this time, up to the hash in its name.</summary>
    public static string PlaceOf(DateTimeOffset time) => $"{Folder}/{TextOf(time)}";

    /// <summary>Formats a time for a file name, so that names sort by time.</summary>
    public static string TextOf(DateTimeOffset time) => time.UtcDateTime.ToString(TimeFormat, CultureInfo.InvariantCulture);

    /// <summary>Reads a time that <see cref="TextOf"/> formatted.</summary>
    public static bool TryParseTime(string text, out DateTimeOffset time) =>
        DateTimeOffset.TryParseExact(text, TimeFormat, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out time);

    /// <summary>Reads the name of a file, without its folder.</summary>
    public static bool TryParse(string? text, out PackName name)
    {
        name = default;
        if (text?.Split('-') is not [var time, var rest] || !rest.EndsWith(Suffix, StringComparison.Ordinal)
            || !BlobHash.TryParse(rest[..^Suffix.Length], out var hash)
            || !TryParseTime(time, out var at))
        {
            return false;
        }

        name = new PackName(at, hash);
        return true;
    }

    /// <summary>Compares in the order of the names' text.</summary>
    public int CompareTo(PackName other) => (Time, Sha256.First, Sha256.Second).CompareTo((other.Time, other.Sha256.First, other.Sha256.Second));

    public override string ToString() => $"{TextOf(Time)}-{Sha256}{Suffix}";
}

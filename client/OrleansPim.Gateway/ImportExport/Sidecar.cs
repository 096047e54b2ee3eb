using System.Globalization;
using System.Text.Json;
using OrleansPim.Client.Photos;
using OrleansPim.Contracts.Photos;
using OrleansPim.Formats.Media;

namespace OrleansPim.Gateway.ImportExport;

/// <summary>What Google Takeout's JSON file, or a row of iCloud's table, says about a photo. An <see cref="ArchivePart"/> stores it.</summary>
internal sealed record Sidecar
{
    private const int MaximumTitleLength = 255;

    /// <summary>The name under which the photo was uploaded, or the title of an album.</summary>
    public string? Title { get; init; }

    /// <summary>As in <see cref="ItemInfo.TakenAt"/>.</summary>
    public string? TakenAt { get; init; }

    public string? Caption { get; init; }

    public bool IsFavorite { get; init; }

    /// <summary>Why the service keeps the photo out of its timeline, if it does.</summary>
    public SkipReason? Hiding { get; init; }

    /// <summary>Reads each field by itself and up to the first syntax error, so that an odd date cannot reveal a locked photo.</summary>
    public static Sidecar Read(ReadOnlySpan<byte> json)
    {
        var (sidecar, field) = (new Sidecar(), string.Empty);
        var reader = new Utf8JsonReader(json.TrimStart("\uFEFF"u8));
        try
        {
            while (reader.Read())
            {
                if (reader.TokenType != JsonTokenType.PropertyName)
                    continue;
                var name = reader.GetString()!;
                field = reader.CurrentDepth == 1 ? name : field;
                if (reader.CurrentDepth == 1 || (reader.CurrentDepth == 2 && (field, name) is ("photoTakenTime", "timestamp") or ("albumData", "title")))
                    sidecar = sidecar.With(field, ReadValue(ref reader));
            }
        }
        catch (Exception exception) when (exception is JsonException or InvalidOperationException)
        {
            // The fields before the damage count.
        }

        return sidecar;
    }

    private static string? ReadValue(ref Utf8JsonReader reader) => !reader.Read() ? null : reader.TokenType switch
    {
        JsonTokenType.True => "true",
        JsonTokenType.String => reader.GetString(),
        JsonTokenType.Number when reader.TryGetInt64(out var number) => number.ToString(CultureInfo.InvariantCulture),
        _ => null,
    };

    private Sidecar With(string field, string? value) => (field, value) switch
    {
        ("title" or "albumData", { Length: <= MaximumTitleLength }) => this with { Title = value },
        ("photoTakenTime", _) when long.TryParse(value, CultureInfo.InvariantCulture, out var seconds) =>
            this with { TakenAt = TakenTime.OfUnixSeconds(seconds) },
        ("description", { Length: > 0 }) => this with { Caption = PhotoText.Clean(value, PhotoRecord.MaximumCaptionLength) },
        ("favorited", "true") => this with { IsFavorite = true },
        ("inLockedFolder", "true") => this with { Hiding = SkipReason.Locked },
        ("archived", "true") => this with { Hiding = Hiding ?? SkipReason.Archived },
        ("trashed", "true") => this with { Hiding = Hiding ?? SkipReason.Deleted },
        _ => this,
    };
}

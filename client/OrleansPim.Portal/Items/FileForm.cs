using Microsoft.AspNetCore.WebUtilities;
using Microsoft.Net.Http.Headers;
using OrleansPim.Gateway.Requests;
using OrleansPim.Pages;
using OrleansPim.Portal.Frame;

namespace OrleansPim.Portal.Items;

/// <summary>An uploaded file. Its body must be read before the next file is requested.</summary>
/// <param name="Name">The file name, without a path.</param>
/// <param name="Body">The content. The caller must limit its length.</param>
internal sealed record SentFile(string Name, Stream Body);

/// <summary>Reads a multipart form as a stream. Browsers send fields in page order, so the fields above a file are available when it arrives.</summary>
/// <remarks>For one request; not thread-safe.</remarks>
internal sealed class FileForm
{
    private const int MaximumParts = 2_000;
    private const int MaximumFieldLength = 1_024;

    /// <summary>RFC 2046, 5.1.1.</summary>
    private const int MaximumBoundaryLength = 70;

    private readonly Visit _visit;
    private readonly MultipartReader _reader;
    private readonly Dictionary<string, string> _fields = [];
    private int _parts;

    /// <exception cref="BadHttpRequestException">The request is not a valid multipart form.</exception>
    /// <exception cref="HttpRefusal">429 or 503: there is no memory for an upload.</exception>
    public FileForm(Visit visit)
    {
        _visit = visit;
        _reader = BoundaryOf(visit.Http.Request) is { Length: <= MaximumBoundaryLength } boundary
            ? new MultipartReader(boundary, BodyReader.OpenUpload(visit.Http))
            : throw new BadHttpRequestException("The multipart boundary of the form is missing or too long.");
    }

    /// <inheritdoc cref="Guest.Request"/>
    public RequestId Request => Guid.TryParseExact(Field("request"), "N", out var id) ? new RequestId(id) : throw new BadHttpRequestException("The form has no id.");

    public static bool IsSent(HttpRequest request) => BoundaryOf(request) is not null;

    /// <summary>The value of a field; empty if it has not been read yet or does not exist.</summary>
    public string Field(string name) => _fields.GetValueOrDefault(name, string.Empty);

    /// <returns><see langword="null"/> at the end of the form.</returns>
    /// <exception cref="InvalidDataException">The form is malformed.</exception>
    /// <exception cref="HttpRefusal">It has too many parts.</exception>
    /// <exception cref="OtherAccountException">The form was rendered for another account.</exception>
    public async Task<SentFile?> ReadFileAsync()
    {
        while (await _reader.ReadNextSectionAsync(_visit.Cancellation) is { } section)
        {
            if (++_parts > MaximumParts)
                throw new HttpRefusal(StatusCodes.Status413PayloadTooLarge, $"A form is limited to {MaximumParts} files.");

            // Browsers escape a quotation mark in a name, and nothing else that a name may have.
            if (section.AsFileSection() is { FileName: { Length: > 0 } name })
                return new SentFile(name[(name.LastIndexOfAny(['/', '\\']) + 1)..].Replace("%22", "\"", StringComparison.Ordinal), section.Body);
            var value = new byte[MaximumFieldLength];
            var length = await section.Body.ReadAtLeastAsync(value, value.Length, throwOnEndOfStream: false, _visit.Cancellation);
            _fields[section.AsFormDataSection()?.Name ?? string.Empty] = System.Text.Encoding.UTF8.GetString(value, 0, length);
            _visit.CheckAccount(Field(FormAccount.Field));
        }

        return null;
    }

    private static string? BoundaryOf(HttpRequest request) =>
        MediaTypeHeaderValue.TryParse(request.ContentType, out var type) && type.MediaType.Equals("multipart/form-data", StringComparison.OrdinalIgnoreCase) && type.Boundary.Length > 0
            ? HeaderUtilities.RemoveQuotes(type.Boundary).Value
            : null;
}

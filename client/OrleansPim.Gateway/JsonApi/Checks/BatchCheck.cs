using System.Buffers;
using System.Runtime.InteropServices;
using System.Text.Json;
using OrleansPim.Client.Checks;
using OrleansPim.Gateway.Requests;
using OrleansPim.Gateway.Requests.Checks;

namespace OrleansPim.Gateway.JsonApi.Checks;

/// <summary>Checks a batch. Before the commit, each put, move and deletion must be the one that arrived. The response has the grain's ETags.</summary>
internal sealed class BatchCheck(CheckedRequest request) : ChangeCheck
{
    private readonly HashedUpload _upload = BodyReader.Hash(request.Http);
    private readonly JsonScanner _scanner = new(isList: false);
    private ReadOnlyMemory<byte> _json;

    // A move into a share is carried out as a put and a delete.
    private bool _isMoveToShare;

    public override void Received(ReadOnlyMemory<byte> body) => _json = body;

    public override void Changing(ChangeRequest request, bool isAtOwner)
    {
        if (isAtOwner)
            return;
        Require(_upload.IsComplete && BodyDigest.HasTag(_json.Span, _upload.Tag), WrongChange);
        if (Finding is not null)
            return;
        using var document = JsonDocument.Parse(_json);
        var sent = Find(document.RootElement, "changes")?.EnumerateArray().ToList() ?? [];
        _isMoveToShare = sent is [var only] && TextOf(only, "op") == "move" && request.Changes is [PutItem or DeleteItem];
        Require(_isMoveToShare || (sent.Count == request.Changes.Count && sent.Zip(request.Changes, IsSame).All(isSame => isSame)), WrongChange);
    }

    public override bool Begin(HttpResponse response) => base.Begin(response) || (response.StatusCode == StatusCodes.Status200OK && !_isMoveToShare);

    public override int Scan(ReadOnlySpan<byte> bytes) => _scanner.Scan(bytes);

    public override void End(ReadOnlySpan<byte> rest)
    {
        var expected = new JsonDigest();
        foreach (var outcome in Result?.Outcomes ?? [])
        {
            expected.AddText(JsonField.ETag, outcome.ETag?.Value);
            expected.EndMember();
        }

        Require(_scanner.EndsAs(expected, rest), "an ETag differs from the stored one");
    }

    public override void Dispose()
    {
        _upload.Dispose();
        base.Dispose();
    }

    private static bool IsSame(JsonElement sent, Change change) => TextOf(sent, "collection") == change.Collection.Name && (TextOf(sent, "op"), change) switch
    {
        ("put", PutItem put) => TextOf(sent, "name") == put.Name.Value && HasTag(sent, put.IfMatch ?? put.Scheduling?.IfScheduleTagMatch)
            && IsSet(sent, "mustNotExist") == put.MustNotExist && HasBody(sent, put),
        ("delete", DeleteItem delete) => TextOf(sent, "name") == delete.Name.Value && HasTag(sent, delete.IfMatch ?? delete.Scheduling?.IfScheduleTagMatch),
        ("move", MoveItem move) => TextOf(sent, "name") == move.Name.Value && HasTag(sent, move.IfMatch) && IsSet(sent, "overwrite") == move.Overwrite
            && (TextOf(sent, "toCollection") ?? move.Collection.Name) == move.Destination.Name
            && (TextOf(sent, "toName") ?? move.Name.Value) == move.DestinationName.Value,
        ("deleteCollection", DeleteCollection delete) => IsSet(sent, "mustBeEmpty") == delete.MustBeEmpty,
        ("put" or "delete", _) or (_, PutItem or DeleteItem or MoveItem or DeleteCollection or TransferCollection { Overwrite: true }) => false,
        _ => true,
    };

    private static bool IsSet(JsonElement sent, string name) => Find(sent, name)?.ValueKind == JsonValueKind.True;

    private static bool HasTag(JsonElement sent, ETag? tag) =>
        TextOf(sent, "ifMatch") is { } text ? tag is { } given && text.AsSpan().TrimStart('"').StartsWith(given.Value) : tag is null;

    private static bool HasBody(JsonElement sent, PutItem put)
    {
        if (Find(sent, "body") is not { } text)
            return TextOf(sent, "bodyBase64") is { } encoded && BodyDigest.IsStoredBy(Convert.FromBase64String(encoded), put);
        var reader = new Utf8JsonReader(JsonMarshal.GetRawUtf8Value(text));
        reader.Read();
        var buffer = ArrayPool<byte>.Shared.Rent(reader.ValueSpan.Length);
        var isStored = BodyDigest.IsStoredBy(buffer.AsSpan(0, reader.CopyString(buffer)), put);
        ArrayPool<byte>.Shared.Return(buffer);
        return isStored;
    }

    private static string? TextOf(JsonElement parent, string name) => Find(parent, name)?.GetString();

    // Names are read without regard to case, and a null is like an absent member.
    private static JsonElement? Find(JsonElement parent, string name)
    {
        foreach (var property in parent.EnumerateObject())
        {
            if (property.Value.ValueKind != JsonValueKind.Null && property.Name.Equals(name, StringComparison.OrdinalIgnoreCase))
                return property.Value;
        }

        return null;
    }
}

/// <summary>Checks an upload like a PUT, and the ETag in its response.</summary>
internal sealed class UploadCheck(CheckedRequest request) : ItemChangeCheck(request)
{
    private readonly JsonScanner _scanner = new(isList: false);

    public override bool Begin(HttpResponse response) => base.Begin(response) || response.StatusCode == StatusCodes.Status200OK;

    public override int Scan(ReadOnlySpan<byte> bytes) => _scanner.Scan(bytes);

    public override void End(ReadOnlySpan<byte> rest)
    {
        var expected = new JsonDigest();
        expected.AddText(JsonField.ETag, Result?.Outcomes is [var outcome] ? outcome.ETag?.Value : null, isRoot: true);
        Require(_scanner.EndsAs(expected, rest), "an ETag differs from the stored one");
    }
}

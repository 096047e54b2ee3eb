using System.Globalization;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Mvc;
using Microsoft.AspNetCore.OpenApi;
using Microsoft.Net.Http.Headers;
using Microsoft.OpenApi;
using OrleansPim.Contracts.History;
using OrleansPim.Gateway.Photos;
using OrleansPim.Gateway.Requests;

namespace OrleansPim.Gateway.JsonApi;

/// <summary>Says in the OpenAPI document what the handlers' signatures do not: generators of clients read nothing else.</summary>
internal static class JsonApiDocument
{
    private const string Scheme = "appPassword";

    /// <summary>The transformers of the document.</summary>
    public static void Complete(OpenApiOptions options)
    {
        options.AddDocumentTransformer(static (document, _, _) =>
        {
            Describe(document);
            return Task.CompletedTask;
        });
        options.AddOperationTransformer(static (operation, _, _) =>
        {
            Describe(operation);
            return Task.CompletedTask;
        });
        options.AddSchemaTransformer(static (schema, context, _) =>
        {
            Describe(schema, context);
            return Task.CompletedTask;
        });
    }

    private static void Describe(OpenApiDocument document)
    {
        document.Info.Title = "OrleansPim";
        document.Info.Description =
            "A subscriber's contacts, calendars, tasks and photos. Every error response is a problem document (RFC 9457) with a reason. "
            + "A 503 response has a Retry-After header and does not mean that data is gone: it is only temporarily unreadable. "
            + "Every GET operation also supports HEAD. Send Cache-Control: no-cache to read the latest data across all regions.";
        document.Info.License = new OpenApiLicense { Name = "MIT", Identifier = "MIT" };
        document.Tags = new HashSet<OpenApiTag>
        {
            new() { Name = JsonApiEndpoints.Items, Description = "Read, change and sync collections and their items." },
            new() { Name = JsonApiEndpoints.Archive, Description = "Export and import all data as one file." },
            new() { Name = JsonApiEndpoints.Account, Description = "Account information, sharing, history, undo and point-in-time restore." },
        };

        // Paths begin with a slash, so an address that ends in one would have two in the middle.
        foreach (var server in document.Servers ?? [])
            server.Url = server.Url?.TrimEnd('/');
        document.Components ??= new OpenApiComponents();
        document.Components.SecuritySchemes ??= new Dictionary<string, IOpenApiSecurityScheme>();
        document.Components.SecuritySchemes[Scheme] = new OpenApiSecurityScheme
        {
            Type = SecuritySchemeType.Http,
            Scheme = "basic",
            Description = "The subscriber's id and the app password of one device.",
        };
        document.Security = [new OpenApiSecurityRequirement { [new OpenApiSecuritySchemeReference(Scheme, document)] = [] }];
    }

    private static void Describe(OpenApiOperation operation)
    {
        operation.Parameters ??= [];
        if (operation.Parameters.All(parameter => parameter.Name != "id"))
            operation.Parameters.Insert(0, new OpenApiParameter { Name = "id", In = ParameterLocation.Path, Schema = new OpenApiSchema { Type = JsonSchemaType.String } });
        if (operation.OperationId == JsonApiEndpoints.GetContent)
            operation.Parameters.Add(new OpenApiParameter { Name = "size", In = ParameterLocation.Query, Schema = new OpenApiSchema() });
        foreach (var (name, description) in HeadersOf(operation.OperationId))
            operation.Parameters.Add(new OpenApiParameter { Name = name, In = ParameterLocation.Header, Description = description, Schema = Text() });
        foreach (var parameter in operation.Parameters.OfType<OpenApiParameter>())
            Describe(parameter, operation.OperationId);
        foreach (var status in (ReadOnlySpan<string>)["429", "503"])
        {
            if (operation.Responses?.GetValueOrDefault(status) is OpenApiResponse later)
                later.Headers = new Dictionary<string, IOpenApiHeader> { ["Retry-After"] = NewRetryAfter() };
        }
    }

    private static (string Name, string Description)[] HeadersOf(string? operation) => operation switch
    {
        JsonApiEndpoints.GetContent =>
        [
            (HeaderNames.Range, "The bytes to return, such as bytes=0-1023."),
            (HeaderNames.IfRange, "An ETag, with or without quotes. If the item has another one, the whole body is returned."),
            (HeaderNames.IfMatch, "An ETag, with or without quotes. If the item has another one, the response is 412."),
            (HeaderNames.IfNoneMatch, "An ETag, with or without quotes. If the item has this one, the response is 304."),
        ],
        JsonApiEndpoints.PutContent =>
        [
            (HeaderNames.IfMatch, "The ETag that the item must have, with or without quotes, or * if the item must exist."),
            (HeaderNames.IfNoneMatch, "* if the item must not exist."),
        ],
        _ => [],
    };

    private static OpenApiHeader NewRetryAfter() =>
        new() { Description = "The number of seconds to wait before retrying.", Schema = new OpenApiSchema { Type = JsonSchemaType.Integer } };

    private static void Describe(OpenApiParameter parameter, string? operation)
    {
        (parameter.Description, parameter.Required, parameter.Schema) = parameter.Name switch
        {
            "id" => ("The id of the authenticated subscriber. Any other id returns 403.", true, Text()),
            "kind" => ("The kind of the collection.", true, Text(CollectionAddress.Kinds)),
            "collection" => ("The name of the collection. For photos, a folder path; omit it for the root folder.", false, Text()),
            "name" => ("The name of the item.", true, Text()),
            "with" => ("The user name of the other subscriber.", true, Text()),
            "share" => ("The id of a received share.", true, Text()),
            "after" => ("The \"after\" value of the previous page.", false, Text()),
            "since" => ("The \"next\" value of an earlier response. Omit it to get all items.", false, Text()),
            "requestId" => (
                "A random UUID. A retry with the same id takes effect once and returns the first response.",
                true, new OpenApiSchema { Type = JsonSchemaType.String, Format = "uuid" }),
            "before" => ("The \"before\" value of the previous page.", false, Sequence()),
            "text" => ("Returns only changes of items whose name or title contains this text, each as its own event.", false, Text()),
            "onlyRemovals" => ("Whether to return only events that removed items.", false, new OpenApiSchema { Type = JsonSchemaType.Boolean }),
            "first" or "last" => ($"The sequence number of the span's {parameter.Name} entry.", true, Sequence()),
            "device" => ("The device of the span. Omit it to get the changes of all devices.", false, Text()),
            "from" => ("The \"from\" value of the previous page.", false, Text()),
            "limit" when operation == JsonApiEndpoints.GetHistory => ("The maximum number of events.", false, Number(HistoryRequest.MaximumLimit)),
            "limit" => ("The maximum page size. A page of changes can exceed it by up to 99.", false, Number(ListRequest.MaximumLimit)),
            "bodies" => (
                "Whether to include bodies of up to 8 KiB, at most 4 MiB per page. Larger bodies are null; get them from /content.",
                false, new OpenApiSchema { Type = JsonSchemaType.Boolean }),
            "schedule" => (
                "For an event, whether to send invitations, cancellations or replies. The stored body may then differ. By default nothing is sent.",
                false, new OpenApiSchema { Type = JsonSchemaType.Boolean }),
            "size" => ("For a photo, returns a thumbnail whose longer edge has this many pixels.", false, Sizes()),
            "preview" => ("Whether to only report what would be imported, without storing anything.", false, Text("true", "false")),
            "charset" => ("The character set of text that is not UTF-8, such as windows-1250. Guessed if omitted.", false, Text()),
            JsonApiEndpoints.OrderKey => (
                "Identifies the request. A retry with the same key takes effect only once and returns the same response. "
                + "Without a key, a request with the same body counts as a retry until five minutes after the first one finishes.", false, Text()),
            "existing" => ("Whether to keep (the default) or replace existing items.", false, Text("keep", "replace")),
            _ => (parameter.Description, parameter.Required, parameter.Schema),
        };
    }

    private static OpenApiSchema Text(params string[] values) => new()
    {
        Type = JsonSchemaType.String,
        Enum = values.Length == 0 ? null : [.. values.Select(value => (JsonNode)value)],
    };

    private static OpenApiSchema Number(int maximum) => new()
    {
        Type = JsonSchemaType.Integer,
        Minimum = "1",
        Maximum = maximum.ToString(CultureInfo.InvariantCulture),
    };

    private static OpenApiSchema Sequence() => new() { Type = JsonSchemaType.Integer, Format = "int64", Minimum = "1" };

    private static OpenApiSchema Sizes() => new()
    {
        Type = JsonSchemaType.Integer,
        Enum = [.. ThumbnailLimits.Sizes.ToArray().Select(size => (JsonNode)size)],
    };

    /// <summary>Numbers are written as numbers; that the reader would take them as text too, is no business of a client.</summary>
    private static void Describe(OpenApiSchema schema, OpenApiSchemaTransformerContext context)
    {
        if (schema.Type is { } type && type.HasFlag(JsonSchemaType.Integer))
        {
            schema.Type = type & ~JsonSchemaType.String;
            schema.Pattern = null;
        }
        if (ValuesOf(context.JsonPropertyInfo?.Name) is { } values)
            schema.Enum = [.. values.Select(value => (JsonNode)value)];
        if (context.JsonTypeInfo.Type == typeof(ProblemDetails))
            DescribeProblem(schema.Properties ??= new Dictionary<string, IOpenApiSchema>());
    }

    private static IEnumerable<string>? ValuesOf(string? member) => member switch
    {
        "op" => ChangeReader.Ops,
        "kind" => CollectionAddress.Kinds,
        "access" => [ShareEndpoints.Read, ShareEndpoints.ReadWrite],
        "itemKind" => Enum.GetValues<ItemKind>().Select(HistoryEndpoints.NameOf),
        "change" => Enum.GetValues<ChangeKind>().Select(HistoryEndpoints.NameOf),
        _ => null,
    };

    private static void DescribeProblem(IDictionary<string, IOpenApiSchema> members)
    {
        var reason = Text([.. ProblemReasons.All]);
        reason.Description = "The cause. Later versions may add values; handle an unknown one by its status code.";
        members["reason"] = reason;
        members["index"] = new OpenApiSchema
        {
            Type = JsonSchemaType.Integer | JsonSchemaType.Null,
            Format = "int32",
            Description = "The zero-based position of the refused change in a batch. Absent or null if the problem concerns the whole request.",
        };
        members["existing"] = new OpenApiSchema
        {
            Type = JsonSchemaType.String | JsonSchemaType.Null,
            Description = "For UidConflict, the name of the item that has the UID.",
        };
    }
}

using System.Globalization;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.OpenApi;
using Microsoft.OpenApi;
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
        options.AddOperationTransformer(static (operation, context, _) =>
        {
            Describe(operation, isContent: context.Description.RelativePath?.EndsWith("/content", StringComparison.Ordinal) == true);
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
            "A subscriber's contacts, calendars, tasks and photos. Every error response is a problem document (RFC 9457). "
            + "A 503 response has a Retry-After header and does not mean that data is gone: it is only temporarily unreadable. "
            + "Every GET operation also supports HEAD. Send Cache-Control: no-cache to read the latest data across all regions.";
        document.Info.License = new OpenApiLicense { Name = "MIT", Identifier = "MIT" };
        document.Tags = new HashSet<OpenApiTag>
        {
            new() { Name = JsonApiEndpoints.Items, Description = "Read, change and sync collections and their items." },
            new() { Name = JsonApiEndpoints.Archive, Description = "Export and import all data as one file." },
            new() { Name = JsonApiEndpoints.Account, Description = "Account information, sharing and point-in-time restore." },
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

    private static void Describe(OpenApiOperation operation, bool isContent)
    {
        operation.Parameters ??= [];
        if (operation.Parameters.All(parameter => parameter.Name != "id"))
            operation.Parameters.Insert(0, new OpenApiParameter { Name = "id", In = ParameterLocation.Path, Schema = new OpenApiSchema { Type = JsonSchemaType.String } });
        if (isContent)
            operation.Parameters.Add(new OpenApiParameter { Name = "size", In = ParameterLocation.Query, Schema = new OpenApiSchema() });
        foreach (var parameter in operation.Parameters.OfType<OpenApiParameter>())
            Describe(parameter);
        foreach (var status in (ReadOnlySpan<string>)["429", "503"])
        {
            if (operation.Responses?.GetValueOrDefault(status) is OpenApiResponse later)
                later.Headers = new Dictionary<string, IOpenApiHeader> { ["Retry-After"] = NewRetryAfter() };
        }
    }

    private static OpenApiHeader NewRetryAfter() =>
        new() { Description = "The number of seconds to wait before retrying.", Schema = new OpenApiSchema { Type = JsonSchemaType.Integer } };

    private static void Describe(OpenApiParameter parameter)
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
            "limit" => ("The maximum page size. A page of changes can exceed it by up to 99.", false, Number(ListRequest.MaximumLimit)),
            "bodies" => (
                "Whether to include bodies of up to 8 KiB, at most 4 MiB per page. Larger bodies are null; get them from /content.",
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
        if (context.JsonPropertyInfo is { Name: "op" })
            schema.Enum = ["put", "delete"];
        else if (context.JsonPropertyInfo is { Name: "kind" })
            schema.Enum = [.. CollectionAddress.Kinds.Select(kind => (JsonNode)kind)];
    }
}

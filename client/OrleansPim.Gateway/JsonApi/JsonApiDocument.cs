using System.Reflection;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Mvc;
using Microsoft.AspNetCore.Mvc.ApiExplorer;
using Microsoft.AspNetCore.OpenApi;
using Microsoft.OpenApi;
using OrleansPim.Gateway.Requests;

namespace OrleansPim.Gateway.JsonApi;

/// <summary>Completes the OpenAPI document from the attributes of handlers and models. It knows no operation, parameter or member by name.</summary>
internal static class JsonApiDocument
{
    private const string Scheme = "appPassword";

    /// <summary>The transformers of the document.</summary>
    public static void Complete(OpenApiOptions options)
    {
        // Not every generator of clients reads the default, 3.2.
        options.OpenApiVersion = OpenApiSpecVersion.OpenApi3_1;
        options.AddDocumentTransformer(static (document, _, _) =>
        {
            Describe(document);
            return Task.CompletedTask;
        });
        options.AddOperationTransformer(static (operation, context, _) =>
        {
            Describe(operation, context.Description);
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
            new() { Name = JsonApiEndpoints.Invitations, Description = "Answer, discard and block invitations, and find other people's busy time." },
            new() { Name = JsonApiEndpoints.Feeds, Description = "Secret calendar URLs, external calendars and the birthday calendar." },
            new() { Name = JsonApiEndpoints.Archive, Description = "Export and import all data as one file." },
            new() { Name = JsonApiEndpoints.Account, Description = "The profile, devices, push, sharing, history, undo and point-in-time restore." },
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

    private static void Describe(OpenApiOperation operation, ApiDescription route)
    {
        var parameters = operation.Parameters ??= [];
        if (route.RelativePath?.Contains("{id}", StringComparison.Ordinal) == true)
            operation.Parameters = parameters = [NewSubscriberParameter(), .. parameters.Where(parameter => parameter.Name != "id")];
        foreach (var (name, attribute) in route.ActionDescriptor.EndpointMetadata.OfType<MethodInfo>().Take(1).SelectMany(ParameterAttribute.AllOf))
        {
            if (parameters.OfType<OpenApiParameter>().FirstOrDefault(known => known.Name == name) is not { } parameter)
                parameters.Add(parameter = new OpenApiParameter { Name = name, In = attribute.In });
            (parameter.Description, parameter.Schema) = (attribute.Description, attribute.NewSchema());
            parameter.Required = attribute.IsRequired || parameter.In == ParameterLocation.Path;
        }

        foreach (var status in (ReadOnlySpan<string>)["429", "503"])
        {
            if (operation.Responses?.GetValueOrDefault(status) is OpenApiResponse later)
                later.Headers = new Dictionary<string, IOpenApiHeader> { ["Retry-After"] = NewRetryAfter() };
        }
    }

    private static OpenApiParameter NewSubscriberParameter() => new()
    {
        Name = "id",
        In = ParameterLocation.Path,
        Required = true,
        Description = "The id of the authenticated subscriber. Any other id returns 403.",
        Schema = ParameterAttribute.NewText([]),
    };

    private static OpenApiHeader NewRetryAfter() =>
        new() { Description = "The number of seconds to wait before retrying.", Schema = new OpenApiSchema { Type = JsonSchemaType.Integer } };

    /// <summary>Completes a schema. Integers are documented only as numbers, although the JSON reader also accepts them as strings.</summary>
    private static void Describe(OpenApiSchema schema, OpenApiSchemaTransformerContext context)
    {
        if (schema.Type is { } type && type.HasFlag(JsonSchemaType.Integer))
        {
            schema.Type = type & ~JsonSchemaType.String;
            schema.Pattern = null;
        }
        if (context.JsonPropertyInfo?.AttributeProvider?.GetCustomAttributes(typeof(WordsAttribute), inherit: false) is [WordsAttribute member])
            schema.Enum = [.. member.Words.Select(word => (JsonNode)word)];
        if (context.JsonTypeInfo.Type.IsEnum)
            schema.Type ??= JsonSchemaType.String;
        if (context.JsonTypeInfo.Type == typeof(ProblemDetails))
            DescribeProblem(schema.Properties ??= new Dictionary<string, IOpenApiSchema>());
    }

    private static void DescribeProblem(IDictionary<string, IOpenApiSchema> members)
    {
        var reason = ParameterAttribute.NewText(ProblemReasons.All);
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

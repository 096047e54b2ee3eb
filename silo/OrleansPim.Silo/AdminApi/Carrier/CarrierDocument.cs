using Microsoft.OpenApi;
using OrleansPim.Silo.Security.Actions;

namespace OrleansPim.Silo.AdminApi.Carrier;

/// <summary>Adds the OpenAPI document of the carrier API, and says in it what the routes do not.</summary>
internal static class CarrierDocument
{
    /// <summary>Its path. It needs no token, so that generators of clients can read it.</summary>
    public const string Route = "/openapi.json";

    private const string Scheme = "token";

    public static void AddCarrierDocument(this IServiceCollection services) => services.AddOpenApi(static options =>
    {
        // Not every generator of clients reads the default, 3.2.
        options.OpenApiVersion = OpenApiSpecVersion.OpenApi3_1;
        options.ShouldInclude = static route => route.RelativePath?.StartsWith($"admin{CarrierRoutes.Root}/", StringComparison.Ordinal) is true;
        options.AddDocumentTransformer(static (document, _, _) =>
        {
            Describe(document);
            return Task.CompletedTask;
        });
        options.AddSchemaTransformer(static (schema, _, _) =>
        {
            // Other routes of the admin API accept numbers in quotes; these do not.
            if (schema.Type is { } type && type.HasFlag(JsonSchemaType.Integer))
                (schema.Type, schema.Pattern) = (type & ~JsonSchemaType.String, null);
            return Task.CompletedTask;
        });
    });

    private static void Describe(OpenApiDocument document)
    {
        document.Info.Title = "OrleansPim carrier API";
        document.Info.Description = "Provisions, suspends and deletes accounts, and sets their plans. It shows no subscriber's content. "
            + "Every request may be repeated; do so after a 503. Unknown parameters and fields get 400. "
            + $"The header {AdminAction.ReasonHeader} adds a percent-encoded reason to the audit log.";
        document.Info.License = new OpenApiLicense { Name = "MIT", Identifier = "MIT" };
        foreach (var server in document.Servers ?? [])
            server.Url = server.Url?.TrimEnd('/');
        document.Components ??= new OpenApiComponents();
        foreach (var (name, schema) in document.Components.Schemas ?? new Dictionary<string, IOpenApiSchema>())
        {
            foreach (var (field, property) in schema.Properties ?? new Dictionary<string, IOpenApiSchema>())
                property.Description = CarrierFields.Descriptions.GetValueOrDefault($"{name}.{field}");
        }

        document.Components.SecuritySchemes = new Dictionary<string, IOpenApiSecurityScheme>
        {
            [Scheme] = new OpenApiSecurityScheme { Type = SecuritySchemeType.Http, Scheme = "bearer", Description = "From pim operator add --role program." },
        };
        document.Security = [new OpenApiSecurityRequirement { [new OpenApiSecuritySchemeReference(Scheme, document)] = [] }];
    }
}

using System.Globalization;
using System.Reflection;
using System.Text.Json.Nodes;
using Microsoft.OpenApi;
using OrleansPim.Gateway.Photos;
using OrleansPim.Gateway.Requests;

namespace OrleansPim.Gateway.JsonApi;

/// <summary>Describes a parameter of a handler for the OpenAPI document. On a method, it names one that shared code reads from the request.</summary>
/// <remarks>Handlers take their parameters as text: the framework's own binding would refuse a malformed one without a problem document.</remarks>
[AttributeUsage(AttributeTargets.Parameter | AttributeTargets.Method, AllowMultiple = true)]
internal abstract class ParameterAttribute(string description) : Attribute
{
    public string Description => description;

    public bool IsRequired { get; set; }

    /// <summary>The name in the request, if it is not that of a handler's parameter.</summary>
    public string? Name { get; set; }

    public ParameterLocation In { get; set; } = ParameterLocation.Query;

    /// <summary>The described parameters of a handler.</summary>
    public static IEnumerable<(string Name, ParameterAttribute Attribute)> AllOf(MethodInfo handler) =>
    [
        .. from parameter in handler.GetParameters()
           from attribute in parameter.GetCustomAttributes<ParameterAttribute>()
           select (attribute.Name ?? parameter.Name!, attribute),
        .. handler.GetCustomAttributes<ParameterAttribute>().Select(attribute => (attribute.Name!, attribute)),
    ];

    public static OpenApiSchema NewText(IEnumerable<string> words) =>
        new() { Type = JsonSchemaType.String, Enum = words.Select(word => (JsonNode)word).ToList() is { Count: > 0 } values ? values : null };

    public abstract OpenApiSchema NewSchema();
}

/// <summary>Any text, or one of some words.</summary>
internal sealed class TextParameterAttribute(string description, params string[] words) : ParameterAttribute(description)
{
    /// <summary>Such as <c>uuid</c> or <c>date-time</c>.</summary>
    public string? Format { get; set; }

    public override OpenApiSchema NewSchema()
    {
        var schema = NewText(words);
        schema.Format = Format;
        return schema;
    }
}

/// <summary>A text that is repeated once for each value.</summary>
internal sealed class ListParameterAttribute(string description, int maximum) : ParameterAttribute(description)
{
    public override OpenApiSchema NewSchema() => new() { Type = JsonSchemaType.Array, Items = NewText([]), MinItems = 1, MaxItems = maximum };
}

/// <summary>The <see cref="JsonWords"/> of an enum.</summary>
internal sealed class WordParameterAttribute<T>(string description) : ParameterAttribute(description)
    where T : struct, Enum
{
    public override OpenApiSchema NewSchema() => NewText(JsonWords.All<T>());
}

/// <summary>See <see cref="JsonParameters.ReadFlag"/>.</summary>
internal sealed class FlagParameterAttribute(string description) : ParameterAttribute(description)
{
    public override OpenApiSchema NewSchema() => new() { Type = JsonSchemaType.Boolean };
}

/// <summary>See <see cref="JsonParameters.ReadLimit"/>.</summary>
internal sealed class LimitParameterAttribute(string description, int maximum) : ParameterAttribute(description)
{
    public override OpenApiSchema NewSchema() =>
        new() { Type = JsonSchemaType.Integer, Minimum = "1", Maximum = maximum.ToString(CultureInfo.InvariantCulture) };
}

/// <summary>See <see cref="JsonParameters.ReadSequence"/>.</summary>
internal sealed class SequenceParameterAttribute(string description) : ParameterAttribute(description)
{
    public override OpenApiSchema NewSchema() => new() { Type = JsonSchemaType.Integer, Format = "int64", Minimum = "1" };
}

/// <summary>A position in a file, in bytes.</summary>
internal sealed class OffsetParameterAttribute(string description) : ParameterAttribute(description)
{
    public override OpenApiSchema NewSchema() => new() { Type = JsonSchemaType.Integer, Format = "int64", Minimum = "0" };
}

/// <summary>The kind of a collection.</summary>
internal sealed class KindParameterAttribute : ParameterAttribute
{
    public KindParameterAttribute()
        : base("The kind of the collection.") => IsRequired = true;

    public override OpenApiSchema NewSchema() => NewText(JsonWords.All<CollectionKind>());
}

/// <summary>The name of a collection of any kind.</summary>
internal sealed class CollectionParameterAttribute()
    : ParameterAttribute("The name of the collection, which is required for address books and calendars. For photos, a folder path; omit it for the root.")
{
    public override OpenApiSchema NewSchema() => NewText([]);
}

/// <summary>The size of a thumbnail.</summary>
internal sealed class SizeParameterAttribute : ParameterAttribute
{
    public SizeParameterAttribute()
        : base("For a photo, returns a thumbnail whose longer edge has this many pixels.") => Name = "size";

    public override OpenApiSchema NewSchema() =>
        new() { Type = JsonSchemaType.Integer, Enum = [.. ThumbnailLimits.Sizes.ToArray().Select(size => (JsonNode)size)] };
}

/// <summary>A request header.</summary>
internal sealed class HeaderParameterAttribute : ParameterAttribute
{
    public HeaderParameterAttribute(string name, string description)
        : base(description) => (Name, In) = (name, ParameterLocation.Header);

    public override OpenApiSchema NewSchema() => NewText([]);
}

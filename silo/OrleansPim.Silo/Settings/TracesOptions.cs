using System.ComponentModel.DataAnnotations;
using Microsoft.Extensions.Options;

namespace OrleansPim.Silo.Settings;

/// <summary>Where traces go, section <c>Pim:Traces</c>; nowhere, unless an endpoint is set.</summary>
internal sealed class TracesOptions
{
    /// <summary>The section of the configuration.</summary>
    public const string Section = "Pim:Traces";

    /// <summary>A collector that takes OTLP, such as <c>http://127.0.0.1:4318</c>; empty, the default, for none.</summary>
    [CollectorUrl(ErrorMessage = "Pim:Traces:Endpoint must look like http://127.0.0.1:4318; leave it empty for no traces.")]
    public string? Endpoint { get; set; }

    /// <summary>The OTLP transport: <c>http</c> with protocol buffers, the default, or <c>grpc</c>.</summary>
    [RegularExpression("http|grpc", ErrorMessage = "Pim:Traces:Protocol must be http or grpc.")]
    public string Protocol { get; set; } = "http";

    /// <summary>The share of requests that are traced; 0 to 1, default 0.1.</summary>
    [Share(ErrorMessage = "Pim:Traces:Share must be 0 to 1.")]
    public double Share { get; set; } = 0.1;

    /// <summary>Whether anything is traced at all.</summary>
    public bool IsOn => !string.IsNullOrEmpty(Endpoint);

    /// <summary>Where traces are sent: with HTTP, an address without a path gets the usual one.</summary>
    public Uri Target
    {
        get
        {
            var endpoint = new Uri(Endpoint!);
            return Protocol == "http" && endpoint.AbsolutePath == "/" ? new Uri(endpoint, "v1/traces") : endpoint;
        }
    }
}

/// <summary>Checks <see cref="TracesOptions"/> at start.</summary>
[OptionsValidator]
internal sealed partial class TracesOptionsValidator : IValidateOptions<TracesOptions>;

/// <summary>Accepts the address of a collector, or nothing.</summary>
[AttributeUsage(AttributeTargets.Property)]
internal sealed class CollectorUrlAttribute : ValidationAttribute
{
    /// <inheritdoc/>
    public override bool IsValid(object? value) => value is null or "" || (value is string text
        && Uri.TryCreate(text, UriKind.Absolute, out var url)
        && url is { Scheme: "http" or "https", Query: "", Fragment: "", UserInfo: "" });
}

/// <summary>Accepts a share: 0 to 1.</summary>
/// <remarks>Replaces <see cref="RangeAttribute"/>, for which the options generator drops the custom message that names the setting.</remarks>
[AttributeUsage(AttributeTargets.Property)]
internal sealed class ShareAttribute : ValidationAttribute
{
    /// <inheritdoc/>
    public override bool IsValid(object? value) => value is >= 0.0 and <= 1.0;
}

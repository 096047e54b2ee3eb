using System.ComponentModel.DataAnnotations;
using Microsoft.Extensions.Options;

namespace OrleansPim.Gateway.Push;

/// <summary>Options for how the service identifies itself to push services, in the section <c>Pim:Push</c>.</summary>
public sealed class PushOptions
{
    /// <summary>The name of the configuration section.</summary>
    public const string Section = "Pim:Push";

    /// <summary>
    /// Gets or sets the operator's contact address for push services: a <c>mailto:</c> or <c>https:</c> URI (RFC 8292 section 2.1). Not set by default.
    /// </summary>
    [RegularExpression(@"(mailto:|https://)\S{3,200}", ErrorMessage = "Pim:Push:Contact must look like mailto:ops@example.org or https://example.org/.")]
    public string? Contact { get; set; }
}

/// <summary>Checks <see cref="PushOptions"/> at start.</summary>
[OptionsValidator]
internal sealed partial class PushOptionsValidator : IValidateOptions<PushOptions>;

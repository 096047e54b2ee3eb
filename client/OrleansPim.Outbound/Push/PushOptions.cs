using System.ComponentModel.DataAnnotations;
using Microsoft.Extensions.Options;

namespace OrleansPim.Gateway.Push;

/// <summary>How the service shows itself to push services, section <c>Pim:Push</c>.</summary>
public sealed class PushOptions
{
    /// <summary>The section of the configuration.</summary>
    public const string Section = "Pim:Push";

    /// <summary>Where a push service reaches the operator: a <c>mailto:</c> or <c>https:</c> address (RFC 8292 section 2.1). None by default.</summary>
    [RegularExpression(@"(mailto:|https://)\S{3,200}", ErrorMessage = "Pim:Push:Contact is an address like mailto:ops@example.org or https://example.org/.")]
    public string? Contact { get; set; }
}

/// <summary>Checks <see cref="PushOptions"/> at start.</summary>
[OptionsValidator]
internal sealed partial class PushOptionsValidator : IValidateOptions<PushOptions>;

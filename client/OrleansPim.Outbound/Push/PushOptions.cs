using System.ComponentModel.DataAnnotations;
using System.Globalization;
using Microsoft.Extensions.Options;

namespace OrleansPim.Outbound.Push;

/// <summary>Options for sending to push services, in the section <c>Pim:Push</c>.</summary>
public sealed class PushOptions
{
    /// <summary>The name of the configuration section.</summary>
    public const string Section = "Pim:Push";

    private const int MaximumRate = 1_000_000;

    /// <summary>ntfy.sh allows an IP address 45 requests a minute, so four silos can share one address.</summary>
    private const int NtfyRate = 10;

    /// <summary>
    /// Gets or sets the operator's contact address for push services: a <c>mailto:</c> or <c>https:</c> URI (RFC 8292 section 2.1). Not set by default.
    /// </summary>
    [RegularExpression(@"(mailto:|https://)\S{3,200}", ErrorMessage = "Pim:Push:Contact must look like mailto:ops@example.org or https://example.org/.")]
    public string? Contact { get; set; }

    /// <summary>Gets or sets how many messages one silo sends to one push service per minute, from 1 to 1,000,000. The default is 6,000.</summary>
    [Range(1, MaximumRate, ErrorMessage = "Pim:Push:MessagesPerMinute must be from 1 to 1000000.")]
    public int MessagesPerMinute { get; set; } = 6_000;

    /// <summary>
    /// Gets or sets exceptions to <see cref="MessagesPerMinute"/>, such as <c>push.example.org=60,ntfy.sh=5</c>. Unless it is listed, ntfy.sh has 10.
    /// </summary>
    public string? HostLimits { get; set; }

    /// <summary>Returns the messages per minute by host, or <see langword="null"/> if <see cref="HostLimits"/> is malformed.</summary>
    internal Dictionary<string, int>? ReadHostLimits()
    {
        var limits = new Dictionary<string, int>(StringComparer.OrdinalIgnoreCase) { ["ntfy.sh"] = NtfyRate };
        foreach (var entry in (HostLimits ?? string.Empty).Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries))
        {
            if (entry.Split('=', StringSplitOptions.TrimEntries) is not [var host, var text] || Uri.CheckHostName(host) == UriHostNameType.Unknown
                || !int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var rate) || rate is < 1 or > MaximumRate)
            {
                return null;
            }

            limits[host.Trim('[', ']').TrimEnd('.')] = rate;
        }

        return limits;
    }
}

/// <summary>Checks <see cref="PushOptions"/> at start.</summary>
[OptionsValidator]
internal sealed partial class PushOptionsValidator : IValidateOptions<PushOptions>;

using Microsoft.Extensions.Options;
using OrleansPim.Outbound.Network;

namespace OrleansPim.Outbound.Webhooks;

/// <summary>Options for the change notifications to the operator's backend, in the section <c>Pim:Webhook</c>.</summary>
internal sealed class WebhookOptions
{
    /// <summary>The name of the configuration section.</summary>
    public const string Section = "Pim:Webhook";

    /// <summary>The receiver's URL. Without it, no notifications are sent.</summary>
    public string? Url { get; set; }

    /// <summary>The signing secrets, each <c>whsec_</c> and 24 to 64 bytes in Base64. Every request is signed with all of them.</summary>
    public IList<string> Secrets { get; } = [];

    /// <summary>Whether the receiver may have a private address, any port, and plain HTTP. Subscribers' URLs get no such exception.</summary>
    public bool AllowsPrivateAddress { get; set; }

    /// <summary>The reason for refusing a receiver that the outbound rules forbid.</summary>
    public static string Forbidden => $"{Section}:Url must be an https:// address on the public internet, with port 443 or above 1024. "
        + $"For a receiver in your own network, set {Section}:AllowsPrivateAddress=true.";

    /// <summary>Returns the outbound rules that apply to the receiver.</summary>
    public OutboundGuard NewGuard(OutboundOptions outbound) =>
        new(Options.Create(AllowsPrivateAddress ? new OutboundOptions { AllowedHosts = OutboundGuard.FindHost(new Uri(Url!)) } : outbound));
}

/// <summary>Checks <see cref="WebhookOptions"/> at start. No message repeats a value, because the URL may hold a secret too.</summary>
internal sealed class WebhookOptionsValidator(IOptions<OutboundOptions> outbound) : IValidateOptions<WebhookOptions>
{
    private const int MaximumSecrets = 4;
    private const string Section = WebhookOptions.Section;

    public ValidateOptionsResult Validate(string? name, WebhookOptions options) =>
        FindFaults(options).ToList() is { Count: > 0 } faults ? ValidateOptionsResult.Fail(faults) : ValidateOptionsResult.Success;

    private IEnumerable<string> FindFaults(WebhookOptions options)
    {
        if (string.IsNullOrEmpty(options.Url))
            yield break;
        if (!Uri.TryCreate(options.Url, UriKind.Absolute, out var url) || url is not { Scheme: "http" or "https", UserInfo: "" })
            yield return $"{Section}:Url must look like https://backend.example.org/pim, without a user name or password.";
        else if (!options.NewGuard(outbound.Value).Allows(url))
            yield return WebhookOptions.Forbidden;
        if (options.Secrets.Count is 0 or > MaximumSecrets)
            yield return $"{Section}:Secrets must list 1 to {MaximumSecrets} secrets. Set {Section}:Secrets:0 to: whsec_$(openssl rand -base64 32)";
        foreach (var (index, _) in options.Secrets.Index().Where(secret => WebhookSignature.ReadKey(secret.Item) is null))
            yield return $"{Section}:Secrets:{index} must be whsec_ followed by 24 to 64 bytes in Base64, such as: whsec_$(openssl rand -base64 32)";
    }
}

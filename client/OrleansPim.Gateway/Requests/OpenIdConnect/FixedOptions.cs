using Microsoft.Extensions.Options;

namespace OrleansPim.Gateway.Requests.OpenIdConnect;

/// <summary>Gives an ASP.NET Core authentication handler its options without <c>AddAuthentication</c>.</summary>
/// <remarks>That method would put a middleware before every request of a phone, and a key ring on each gateway's disk.</remarks>
internal sealed class FixedOptions<TOptions>(TOptions options) : IOptionsMonitor<TOptions>
{
    public TOptions CurrentValue => options;

    public TOptions Get(string? name) => options;

    public IDisposable? OnChange(Action<TOptions, string?> listener) => null;
}

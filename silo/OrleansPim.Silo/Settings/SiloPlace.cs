using System.ComponentModel.DataAnnotations;

namespace OrleansPim.Silo.Settings;

/// <summary>Where silos take calls of gateways, as <c>Pim:Gateway:Silos:N</c> names it.</summary>
/// <param name="Host">A host name, which may stand for many silos, or an IP address.</param>
/// <param name="Port">The silos' <c>Pim:Silo:GatewayPort</c>.</param>
internal sealed record SiloPlace(string Host, int Port)
{
    /// <summary>The port of silos whose settings name none.</summary>
    public const int DefaultPort = 30_000;

    private const string Scheme = "silo://";

    /// <summary>Reads <c>HOST:PORT</c>, or <c>HOST</c> for the default port.</summary>
    /// <returns>The place; <see langword="null"/> if the text names none.</returns>
    public static SiloPlace? Find(string? text) =>
        Uri.TryCreate(Scheme + text, UriKind.Absolute, out var url)
        && url is { PathAndQuery: "" or "/", Fragment: "", UserInfo: "", HostNameType: not (UriHostNameType.Unknown or UriHostNameType.Basic), Port: not 0 }
        && !text!.EndsWith('/')
            ? new SiloPlace(url.DnsSafeHost, url.Port < 0 ? DefaultPort : url.Port)
            : null;

    /// <inheritdoc/>
    public override string ToString() => $"{Host}:{Port}";
}

/// <summary>Accepts a list of <see cref="SiloPlace"/>s.</summary>
[AttributeUsage(AttributeTargets.Property)]
internal sealed class SiloPlacesAttribute : ValidationAttribute
{
    /// <inheritdoc/>
    public override bool IsValid(object? value) => value is IEnumerable<string> places && places.All(place => SiloPlace.Find(place) is not null);
}

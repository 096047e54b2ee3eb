using System.Security.Cryptography;
using System.Text;
using System.Xml.Linq;

namespace OrleansPim.Portal.Devices;

/// <summary>A phone's account settings, as a DAVx5 link or an Apple configuration profile.</summary>
/// <param name="Site">The gateway's URL.</param>
/// <param name="User">The subscriber.</param>
/// <param name="Password">The phone's password.</param>
/// <param name="Until">Until when it may be fetched as a profile.</param>
internal sealed record PhoneSetup(Uri Site, string User, string Password, DateTimeOffset Until)
{
    public const string ProfileType = "application/x-apple-aspen-config";

    /// <summary>Opens the login of DAVx5 with everything filled in. Its own scheme means HTTPS, and <c>carddav</c> plain HTTP.</summary>
    public string ToDavx5Link() => $"{(IsSecure() ? "davx5" : "carddav")}://{Uri.EscapeDataString(User)}:{Password}@{Site.Authority}/";

    /// <summary>A configuration profile with a CalDAV and a CardDAV account. The same account has the same identifiers, so a new profile replaces the one before.</summary>
    /// <param name="brand">The operator's name for the product, if there is one. No identifier depends on it.</param>
    public byte[] ToAppleProfile(string? brand)
    {
        var name = brand ?? Site.Host;
        var accounts = new XElement("array", Account("CalDAV", name), Account("CardDAV", name));
        var profile = Payload("Configuration", "profile", name, [("PayloadOrganization", Text(name)), ("PayloadContent", accounts)]);
        var document = new XDocument(
            new XDocumentType("plist", "-//Apple//DTD PLIST 1.0//EN", "http://www.apple.com/DTDs/PropertyList-1.0.dtd", null),
            new XElement("plist", new XAttribute("version", "1.0"), profile));
        return Encoding.UTF8.GetBytes($"<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n{document}\n");
    }

    /// <summary>Without the password, so that no log shows it.</summary>
    public override string ToString() => $"PhoneSetup {{ User = {User} }}";

    private bool IsSecure() => Site.Scheme == Uri.UriSchemeHttps;

    private XElement Account(string protocol, string name) => Payload($"com.apple.{protocol.ToLowerInvariant()}.account", protocol.ToLowerInvariant(), name,
    [
        ($"{protocol}AccountDescription", Text(name)),
        ($"{protocol}HostName", Text(Site.IdnHost)),
        ($"{protocol}Port", new XElement("integer", Site.Port)),
        ($"{protocol}UseSSL", new XElement(IsSecure() ? "true" : "false")),
        ($"{protocol}Username", Text(User)),
        ($"{protocol}Password", Text(Password)),
    ]);

    private XElement Payload(string type, string part, string name, (string Key, XElement Value)[] more)
    {
        var id = new Guid(SHA256.HashData(Encoding.UTF8.GetBytes($"{Site.Authority} {User} {part}")).AsSpan(0, 16)).ToString().ToUpperInvariant();
        (string Key, XElement Value)[] common =
        [
            ("PayloadType", Text(type)),
            ("PayloadVersion", new XElement("integer", 1)),
            ("PayloadIdentifier", Text($"orleanspim.{part}.{id}")),
            ("PayloadUUID", Text(id)),
            ("PayloadDisplayName", Text($"{name} ({User})")),
        ];
        return new XElement("dict", common.Concat(more).SelectMany(pair => new[] { new XElement("key", pair.Key), pair.Value }));
    }

    private static XElement Text(string text) => new("string", text);
}

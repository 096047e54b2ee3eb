namespace OrleansPim.Formats;

/// <summary>A parsed vCard of version 3.0 (RFC 2426) or 4.0 (RFC 6350).</summary>
/// <param name="Uid">The UID, which CardDAV requires.</param>
/// <param name="Version"><c>3.0</c> or <c>4.0</c>.</param>
/// <param name="Lines">The vCard's properties.</param>
/// <remarks>The body is parsed and validated but never rewritten: the service stores it byte for byte.</remarks>
public sealed record VCard(string Uid, string Version, IReadOnlyList<ContentLine> Lines)
{
    /// <summary>The component name of a contact.</summary>
    public const string ComponentName = "VCARD";

    /// <summary>A contact's media type.</summary>
    public const string MediaType = "text/vcard";

    /// <summary>The maximum UID length, in characters.</summary>
    public const int MaximumUidLength = 255;

    /// <summary>Parses a body that contains exactly one vCard.</summary>
    /// <exception cref="ContentFormatException">The body is not exactly one valid vCard.</exception>
    public static VCard Read(ReadOnlyMemory<byte> body)
    {
        var root = ReadRoot(body);
        if (root.Name != ComponentName)
            throw new ContentFormatException("The body is not a vCard.");
        if (root.Components.Count > 0)
            throw new ContentFormatException("A vCard must not contain components.");
        var version = Single(root, "VERSION").Trim();
        if (version is not ("3.0" or "4.0"))
            throw OtherVersion();
        if (root.Count("FN") == 0)
            throw new ContentFormatException("A vCard must have an FN.");
        var uid = Single(root, "UID").Trim();
        if (uid.Length is 0 or > MaximumUidLength)
            throw new ContentFormatException($"A UID must have 1 to {MaximumUidLength} characters.");
        return new VCard(uid, version, root.Lines);
    }

    private static Component ReadRoot(ReadOnlyMemory<byte> body)
    {
        try
        {
            return ComponentReader.Read(body);
        }
        catch (ContentFormatException) when (body.Span.IndexOf("VERSION:2.1"u8) >= 0)
        {
            // Its lines are folded in other ways.
            throw OtherVersion();
        }
    }

    private static ContentFormatException OtherVersion() => new("Versions 3.0 and 4.0 are supported; an import rewrites older ones.", ContentRule.Supported);

    private static string Single(Component root, string name) => root.Single(name)?.Value ?? throw new ContentFormatException($"A vCard must have exactly one {name}.");
}

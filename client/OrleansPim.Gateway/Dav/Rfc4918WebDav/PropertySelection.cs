using OrleansPim.Gateway.Requests.Xml;

namespace OrleansPim.Gateway.Dav.Rfc4918WebDav;

/// <summary>Which properties a request asks for.</summary>
/// <param name="Kind">Whether it asks for named properties, all properties, or only their names.</param>
/// <param name="Names">The named properties, or those in the <c>include</c> element of <c>allprop</c>.</param>
/// <param name="IsMinimal">Whether the response omits properties that a resource lacks (RFC 8144).</param>
internal sealed record PropertySelection(PropertySelectionKind Kind, IReadOnlyList<RequestedProperty> Names, bool IsMinimal)
{
    /// <summary>Whether a listing is wanted without the collection itself.</summary>
    public bool IsWithoutRoot { get; init; }

    public static readonly PropertyName Prop = PropertyName.Dav("prop");
    private static readonly PropertyName AllProp = PropertyName.Dav("allprop");
    private static readonly PropertyName PropName = PropertyName.Dav("propname");
    private static readonly PropertyName Include = PropertyName.Dav("include");

    /// <summary>Reads the part of a PROPFIND or REPORT that names properties.</summary>
    /// <param name="parent">The element that holds it.</param>
    /// <param name="isMinimal">Whether the client prefers a minimal answer.</param>
    /// <returns><see langword="null"/> if the element holds no such part.</returns>
    public static PropertySelection? Read(DavElement parent, bool isMinimal)
    {
        if (parent.Find(Prop) is { } prop)
            return new(PropertySelectionKind.Named, Resolve(prop), isMinimal);
        if (parent.Find(AllProp) is not null)
            return new(PropertySelectionKind.All, parent.Find(Include) is { } include ? Resolve(include) : [], isMinimal);
        return parent.Find(PropName) is null ? null : new(PropertySelectionKind.AllNames, [], isMinimal);
    }

    /// <summary>What a PROPFIND without a body asks for.</summary>
    public static PropertySelection Everything(bool isMinimal) => new(PropertySelectionKind.All, [], isMinimal);

    private static List<RequestedProperty> Resolve(DavElement names)
    {
        var properties = new List<RequestedProperty>();
        foreach (var element in names.Elements)
        {
            LiveProperties.All.TryGetValue(element.Name, out var live);
            properties.Add(new RequestedProperty(element.Name, live, element));
        }
        return properties;
    }
}

/// <summary>The three forms of asking for properties.</summary>
internal enum PropertySelectionKind
{
    Named = 1,
    All = 2,
    AllNames = 3,
}

/// <summary>One property that a request names.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Live">The live property of this name; <see langword="null"/> if it can only be a dead (client-defined) property.</param>
/// <param name="Element">The element in the request. Those of <c>address-data</c> and <c>calendar-data</c> may have children.</param>
internal sealed record RequestedProperty(PropertyName Name, LiveProperty? Live, DavElement Element)
{
    /// <summary>The property's key in the ledger, computed once for all resources of a listing.</summary>
    public string Expanded { get; } = Name.Expanded;
}

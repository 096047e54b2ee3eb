using OrleansPim.Gateway.Dav.Dispatch;
using OrleansPim.Gateway.Dav.Resources;
using OrleansPim.Gateway.Dav.Rfc4791CalDav;
using OrleansPim.Gateway.Dav.Rfc4918WebDav;
using OrleansPim.Gateway.Feeds;
using OrleansPim.Gateway.Requests;
using OrleansPim.Gateway.Requests.Xml;

namespace OrleansPim.Gateway.Dav.Rfc5689ExtendedMkcol;

/// <summary>Creates a collection, optionally with initial properties.</summary>
internal static class CollectionCreation
{
    private static readonly PropertyName Collection = PropertyName.Dav("collection");
    private static readonly PropertyName AddressBook = PropertyName.CardDav("addressbook");
    private static readonly PropertyName Calendar = PropertyName.CalDav("calendar");
    private static readonly PropertyName Component = PropertyName.CalDav("comp");

    /// <summary>The id of the collection to create at a path.</summary>
    /// <exception cref="HttpRefusal">No collection can be created at this path.</exception>
    public static CollectionId TargetOf(DavPath path) => path.Kind switch
    {
        DavPathKind.Collection => path.Collection,
        DavPathKind.Item when path.Collection.Kind == CollectionKind.Photos && path.AsFolder.IsValid => path.AsFolder,
        DavPathKind.Item => throw HttpRefusal.Refused(
            Preconditions.LocationOk(path.Collection.Kind),
            (path.Collection.Kind == CollectionKind.Photos ? NameRefusal.Of(path.AsFolder) : null) ?? "This collection cannot contain other collections."),
        _ => throw new HttpRefusal(StatusCodes.Status405MethodNotAllowed, "A resource already exists at this URL."),
    };

    /// <summary>Validates the requested resource type and supported components, and records refusals in the update.</summary>
    /// <returns>The components; empty for the default.</returns>
    public static IReadOnlyList<string> ReadComponents(DavElement body, PropertyUpdate update, CollectionKind kind)
    {
        var properties = body.FindAll(PropertyName.Dav("set")).SelectMany(set => set.FindAll(PropertySelection.Prop)).SelectMany(prop => prop.Elements).ToList();
        if (kind == CollectionKind.Calendar && KeptAddress.In(update.Values.GetValueOrDefault(KeptAddress.Source.Expanded)).Length > 0
            && properties.Any(property => property.Name == WebDavProperties.ResourceType && property.Find(KeptAddress.Subscribed) is not null))
        {
            return KeptAddress.Components;
        }

        IReadOnlyList<string> components = [];
        foreach (var property in properties)
        {
            if (property.Name == WebDavProperties.ResourceType && !Fits(property, kind))
                update.Refuse(property.Name, StatusCodes.Status403Forbidden, Preconditions.ValidResourceType);
            if (property.Name != CalDavProperties.SupportedComponents)
                continue;
            components = [.. property.FindAll(Component).Select(component => component.Attribute("name")?.ToUpperInvariant() ?? string.Empty).Distinct()];
            if (kind != CollectionKind.Calendar || components.Count == 0 || components.Except(CalendarObject.SupportedComponents).Any())
                update.Refuse(property.Name, StatusCodes.Status403Forbidden, Preconditions.SupportedComponent);
        }
        return components;
    }

    /// <summary>The change that creates a collection with the properties that an update sets.</summary>
    public static CreateCollection ChangeOf(CollectionId target, PropertyUpdate? update, IReadOnlyList<string> components) => new()
    {
        Collection = target,
        Components = components,
        Properties = update?.Values.Where(pair => pair.Value is not null).ToDictionary(pair => pair.Key, pair => pair.Value!) ?? [],
    };

    /// <summary>Commits the creation.</summary>
    /// <exception cref="HttpRefusal">The collection exists, its parent does not, or a limit is reached.</exception>
    public static async Task CommitAsync(DavCall call, CollectionId target, PropertyUpdate? update, IReadOnlyList<string> components)
    {
        var result = await call.Subscriber.ChangeAsync(call.Device, [ChangeOf(target, update, components)], call.Cancellation);
        if (result.Refusal is { } refusal)
            throw Refusals.Translate(refusal, call.Path.Owner, target);
    }

    private static bool Fits(DavElement resourceType, CollectionKind kind)
    {
        var names = resourceType.Elements.Select(element => element.Name).ToHashSet();
        var expected = kind switch
        {
            CollectionKind.AddressBook => new HashSet<PropertyName> { Collection, AddressBook },
            CollectionKind.Calendar => [Collection, Calendar],
            _ => [Collection],
        };
        return names.SetEquals(expected);
    }
}

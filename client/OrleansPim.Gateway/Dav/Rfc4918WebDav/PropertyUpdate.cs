using System.Collections.Frozen;
using OrleansPim.Formats.Rfc5545ICalendar;
using OrleansPim.Gateway.Dav.Dispatch;
using OrleansPim.Gateway.Dav.Resources;
using OrleansPim.Gateway.Dav.Rfc4791CalDav;
using OrleansPim.Gateway.Requests;
using OrleansPim.Gateway.Requests.Xml;

namespace OrleansPim.Gateway.Dav.Rfc4918WebDav;

/// <summary>The parsed and validated property changes of a PROPPATCH, an extended MKCOL or a MKCALENDAR.</summary>
internal sealed class PropertyUpdate
{
    /// <summary>The longest expanded name, in characters.</summary>
    public const int MaximumNameLength = 256;

    private static readonly PropertyName Set = PropertyName.Dav("set");
    private static readonly PropertyName Remove = PropertyName.Dav("remove");
    private readonly List<PropertyOutcome> _outcomes = [];

    /// <summary>New values by expanded name; <see langword="null"/> removes the property. The last instruction for a name wins.</summary>
    public Dictionary<string, string?> Values { get; } = new(StringComparer.Ordinal);

    /// <summary>Whether any property is refused, in which case none is changed.</summary>
    public bool IsRefused => _outcomes.Any(outcome => outcome.Status != StatusCodes.Status200OK);

    /// <summary>One outcome for each property, grouped by status. If one property is refused, the valid ones get 424 Failed Dependency.</summary>
    public IEnumerable<IGrouping<int, PropertyOutcome>> Outcomes
    {
        get
        {
            var isRefused = IsRefused;
            return _outcomes
                .Select(outcome => isRefused && outcome.Status == StatusCodes.Status200OK
                    ? outcome with { Status = StatusCodes.Status424FailedDependency }
                    : outcome)
                .Distinct()
                .GroupBy(outcome => outcome.Status);
        }
    }

    /// <summary>Reads the instructions in an element.</summary>
    /// <param name="parent">The <c>propertyupdate</c>, <c>mkcol</c> or <c>mkcalendar</c>.</param>
    /// <param name="isCreation">Whether the request creates the collection, which allows it to set more properties.</param>
    /// <param name="kind">The kind of the target resource.</param>
    public static PropertyUpdate Read(DavElement parent, bool isCreation, DavPathKind kind)
    {
        var update = new PropertyUpdate();
        foreach (var instruction in parent.Elements)
        {
            if (instruction.Name != Set && instruction.Name != Remove)
                continue;
            var properties = instruction.Find(PropertySelection.Prop) ?? throw HttpRefusal.BadRequest("A property update must contain a prop element.");
            foreach (var property in properties.Elements)
                update.Add(property, instruction.Name == Set, isCreation, kind);
        }
        return update;
    }

    /// <summary>Refuses one property, optionally with the precondition that it violates.</summary>
    public void Refuse(PropertyName name, int status, Precondition? precondition)
    {
        _outcomes.RemoveAll(outcome => outcome.Name == name);
        _outcomes.Add(new PropertyOutcome(name, status, precondition));
        Values.Remove(name.Expanded);
    }

    private void Add(DavElement property, bool isSet, bool isCreation, DavPathKind kind)
    {
        LiveProperties.All.TryGetValue(property.Name, out var live);
        if (ProtectedProperties.Contains(property.Name) || (live is not null && !IsOpen(live, isCreation, kind)))
        {
            Refuse(property.Name, StatusCodes.Status403Forbidden, Preconditions.ProtectedProperty);
            return;
        }
        if (isSet && property.Name == CalDavProperties.TimeZone && !ClockSet.IsTimeZone(property.Text))
        {
            Refuse(property.Name, StatusCodes.Status403Forbidden, Preconditions.ValidData(CollectionKind.Calendar));
            return;
        }
        var value = isSet ? DeadPropertyCodec.Encode(property) : null;
        if (value?.Length > PutCollectionProperties.MaximumValueLength || property.Name.Expanded.Length > MaximumNameLength)
        {
            Refuse(property.Name, StatusCodes.Status507InsufficientStorage, null);
            return;
        }
        _outcomes.Add(new PropertyOutcome(property.Name, StatusCodes.Status200OK));
        if (live is null || live.IsSettable)
            Values[property.Name.Expanded] = value;
    }

    /// <summary>Whether a client may set a live property. The resource type and the supported components can be set only at creation.</summary>
    private static bool IsOpen(LiveProperty live, bool isCreation, DavPathKind kind) => live.IsSettable
        || (isCreation && kind == DavPathKind.Collection && (live.Name == WebDavProperties.ResourceType || live.Name == CalDavProperties.SupportedComponents));
}

/// <summary>The result of a requested change of one property.</summary>
/// <param name="Name">The property.</param>
/// <param name="Status">The HTTP status, such as 200, 403, or 424 if another property failed.</param>
/// <param name="Precondition">The violated precondition, if any.</param>
internal sealed record PropertyOutcome(PropertyName Name, int Status, Precondition? Precondition = null)
{
    /// <summary>Writes one <c>propstat</c> for each status.</summary>
    public static void Write(Utf8XmlWriter output, IEnumerable<IGrouping<int, PropertyOutcome>> outcomes)
    {
        foreach (var group in outcomes)
        {
            output.Raw("<d:propstat><d:prop>"u8);
            foreach (var outcome in group)
                output.Empty(outcome.Name);
            output.Raw("</d:prop>"u8);
            HttpStatus.Write(output, group.Key);
            if (group.FirstOrDefault(outcome => outcome.Precondition is not null)?.Precondition is { } precondition)
                ErrorBody.WriteElement(output, precondition);
            output.Raw("</d:propstat>"u8);
        }
    }
}

/// <summary>Protected standard properties that this server does not implement. Storing a client's value for one would mislead clients.</summary>
internal static class ProtectedProperties
{
    private static readonly FrozenSet<PropertyName> Names = new[]
    {
        PropertyName.Dav("group"), PropertyName.Dav("parent-set"), PropertyName.Dav("resource-id"), PropertyName.Dav("add-member"),
        PropertyName.Dav("supported-method-set"), PropertyName.Dav("supported-live-property-set"), PropertyName.Dav("supported-query-grammar-set"),
        PropertyName.CalDav("min-date-time"), PropertyName.CalDav("max-date-time"), PropertyName.CalDav("max-instances"),
        PropertyName.CalDav("max-attendees-per-instance"), PropertyName.CalDav("supported-calendar-component-sets"),
        PropertyName.CalDav("timezone-service-set"), PropertyName.CardDav("principal-address"),

        // ownCloud's way to set a file's time. After a refusal, rclone uploads the file with the time; after a false success, it would not.
        PropertyName.Dav("lastmodified"),
    }.ToFrozenSet();

    public static bool Contains(PropertyName name) => Names.Contains(name);
}

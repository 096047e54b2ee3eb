namespace OrleansPim.Formats;

/// <summary>A parsed calendar object resource (RFC 5545; RFC 4791 section 4.1).</summary>
/// <param name="Uid">The UID that all its components share.</param>
/// <param name="ComponentName"><c>VEVENT</c>, <c>VTODO</c> or <c>VJOURNAL</c>.</param>
/// <param name="Root">The <c>VCALENDAR</c> component.</param>
/// <remarks>The body is parsed and validated but never rewritten: the service stores it byte for byte.</remarks>
public sealed record CalendarObject(string Uid, string ComponentName, Component Root)
{
    /// <summary>The media type of events and tasks.</summary>
    public const string MediaType = "text/calendar";

    /// <summary>The maximum UID length, in characters.</summary>
    public const int MaximumUidLength = 255;

    /// <summary>Gets the components that a calendar can contain.</summary>
    public static IReadOnlyList<string> SupportedComponents { get; } = ["VEVENT", "VTODO", "VJOURNAL"];

    /// <summary>Gets the main component and its overrides, excluding time zones.</summary>
    public IEnumerable<Component> Instances => Root.Components.Where(component => component.Name == ComponentName);

    /// <summary>Parses a body that contains one calendar object, possibly with overridden instances.</summary>
    /// <exception cref="ContentFormatException">The body is not exactly one valid calendar object.</exception>
    public static CalendarObject Read(ReadOnlyMemory<byte> body) => Read(body, mayBeMessage: false);

    /// <summary>Like <see cref="Read(ReadOnlyMemory{byte})"/>, but it can accept an iTIP message, such as one in a scheduling inbox.</summary>
    internal static CalendarObject Read(ReadOnlyMemory<byte> body, bool mayBeMessage) => Of(ComponentReader.Read(body), mayBeMessage);

    /// <summary>Validates a body that is parsed already.</summary>
    /// <exception cref="ContentFormatException">It is not exactly one valid calendar object.</exception>
    internal static CalendarObject Of(Component root, bool mayBeMessage = false)
    {
        if (root.Name != "VCALENDAR")
            throw new ContentFormatException("The body is not an iCalendar object.");

        // A missing VERSION is accepted, because calendar clients assume 2.0.
        if (root.Lines.Any(line => line.Name == "VERSION" && line.Value.Trim() != "2.0"))
            throw new ContentFormatException("Version 2.0 is supported; an import rewrites older ones.", ContentRule.Supported);

        // Events from published calendars carry METHOD:PUBLISH. Any other method makes the object an iTIP message.
        if (!mayBeMessage && root.Lines.Any(line => line.Name == "METHOD" && !line.Value.Trim().Equals("PUBLISH", StringComparison.OrdinalIgnoreCase)))
            throw new ContentFormatException("The object has a METHOD, so it is an invitation or a reply, not a calendar event.", ContentRule.ObjectResource);
        var (name, uid) = ReadIdentity(root);
        CalendarObjectRules.Check(root, name);
        return new CalendarObject(uid, name, root);
    }

    /// <summary>Parses a body, or returns <see langword="null"/> if it is not a valid calendar object.</summary>
    internal static CalendarObject? TryRead(ReadOnlyMemory<byte> body)
    {
        try
        {
            return Read(body);
        }
        catch (ContentFormatException)
        {
            return null;
        }
    }

    private static (string Name, string Uid) ReadIdentity(Component root)
    {
        string? name = null;
        string? uid = null;
        foreach (var component in root.Components)
        {
            if (component.Name == "VTIMEZONE")
                continue;
            if (component.Name.StartsWith("X-", StringComparison.Ordinal))
                continue;
            if (!SupportedComponents.Contains(component.Name))
                throw new ContentFormatException("A calendar can contain only VEVENT, VTODO and VJOURNAL.", ContentRule.Component);
            if ((name ??= component.Name) != component.Name)
                throw new ContentFormatException("An object must contain only one kind of component.", ContentRule.ObjectResource);
            var own = component.Single("UID")?.Value.Trim()
                ?? throw new ContentFormatException($"A {name} must have exactly one UID.", ContentRule.ObjectResource);
            if (own.Length is 0 or > MaximumUidLength)
                throw new ContentFormatException($"A UID must have 1 to {MaximumUidLength} characters.", ContentRule.ObjectResource);
            if ((uid ??= own) != own)
                throw new ContentFormatException("All components of an object must have the same UID.", ContentRule.ObjectResource);
        }
        return name is null || uid is null
            ? throw new ContentFormatException("An object must contain at least one component.", ContentRule.ObjectResource)
            : (name, uid);
    }
}

/// <summary>Validates the properties that clients and queries rely on: dates, durations, recurrence rules and recurrence ids.</summary>
/// <remarks>Creation and modification times are not validated, because a malformed one is no reason to reject an event.</remarks>
internal static class CalendarObjectRules
{
    private static readonly HashSet<string> Dates = ["DTSTART", "DTEND", "DUE", "RECURRENCE-ID"];

    /// <exception cref="ContentFormatException">One of these properties is malformed, missing or duplicated.</exception>
    public static void Check(Component root, string componentName)
    {
        var masters = 0;
        var overrides = new HashSet<string>(StringComparer.Ordinal);
        foreach (var component in root.Components.Where(component => component.Name == componentName))
        {
            if (component.Find("RECURRENCE-ID") is not { } recurrence)
                masters++;
            else if (!overrides.Add($"{recurrence.Parameter("TZID")}:{recurrence.Value.Trim()}"))
                throw new ContentFormatException("Two overrides have the same RECURRENCE-ID.", ContentRule.ObjectResource);
            CheckLines(component);
            if (componentName == "VEVENT" && component.Find("DTSTART") is null)
                throw new ContentFormatException("An event must have exactly one DTSTART.");
        }
        if (masters > 1)
            throw new ContentFormatException("An object may have only one component without RECURRENCE-ID.", ContentRule.ObjectResource);
    }

    private static void CheckLines(Component component)
    {
        foreach (var line in component.Lines)
        {
            var isValid = line.Name switch
            {
                "RRULE" => string.IsNullOrWhiteSpace(line.Value) || RecurrenceRule.TryParse(line.Value, out _),
                "DURATION" => ICalendarDuration.TryParse(line.Value, out _),
                "RDATE" or "EXDATE" => AreDatesOrPeriods(line.Value),
                _ => !Dates.Contains(line.Name) || ICalendarDate.TryParse(line, out _),
            };
            if (!isValid)
                throw new ContentFormatException($"A {component.Name} has a malformed {line.Name}.") { Line = line.Value };
        }

        if (Dates.FirstOrDefault(name => component.Find(name) is not null && component.Single(name) is null) is { } twice)
            throw new ContentFormatException($"A {component.Name} has more than one {twice}.");
    }

    private static bool AreDatesOrPeriods(ReadOnlySpan<char> list)
    {
        foreach (var range in list.Split(','))
        {
            if (list[range].Trim() is { IsEmpty: false } text && !ICalendarDate.TryParse(TextList.First(text, '/'), null, out _))
                return false;
        }
        return true;
    }
}

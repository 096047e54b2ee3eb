using OrleansPim.Formats.Fields;
using OrleansPim.Formats.Rfc5545ICalendar;

namespace OrleansPim.Formats.Editing;

/// <summary>Overrides or deletes single instances of a series, and leaves the others unchanged. An instance's "name" is its RECURRENCE-ID.</summary>
internal static class SeriesInstances
{
    /// <summary>Whether an instance's own component also defines the later ones (<c>RANGE</c>), so that it cannot be changed or deleted alone.</summary>
    /// <exception cref="ContentFormatException">The body is malformed.</exception>
    public static bool StartsRange(ReadOnlyMemory<byte> body, ILocalClock floating, DateTime name)
    {
        var series = new EventSeries(body, floating);
        return series.Overrides.Any(one => one.Find("RECURRENCE-ID")!.Parameter("RANGE") is not null && series.NameOf(one) == name);
    }

    /// <summary>Adds an override for an instance, if it has none: a copy of the component that defined it, with the instance's times.</summary>
    /// <returns><see langword="null"/> if the series has no such instance.</returns>
    /// <exception cref="ContentFormatException">The body is malformed.</exception>
    public static byte[]? SetApart(ReadOnlyMemory<byte> body, ILocalClock floating, DateTime name)
    {
        var series = new EventSeries(body, floating);
        if (series.Find(name) is not { Component: var component } instance)
            return null;
        if (series.NameOf(component) == name)
            return body.ToArray();
        var edit = new BodyEdit(body);
        edit.AddBefore(series.Calendar.Root.End!, OverrideOf(body, series, instance, name));
        return edit.ToArray();
    }

    /// <summary>The component that <see cref="SetApart"/> adds for an instance of the series that was read from <paramref name="body"/>.</summary>
    public static byte[] OverrideOf(ReadOnlyMemory<byte> body, EventSeries series, Occurrence instance, DateTime name)
    {
        var (copy, component) = (new BodyEdit(body), instance.Component);
        var dates = new DateLines(series, copy);
        component.Lines.FindAll(RuleEdit.IsOfSeries).ForEach(copy.Remove);
        dates.Add(component, "RECURRENCE-ID", series.Anchor!.Value with { Local = name });
        dates.Advance(component, instance);
        if (component.Find("DTEND") is null && instance.HasOwnEnd)
            dates.SetEnd(component, instance.End!.Value);
        return copy.ToArray(component);
    }

    /// <summary>Deletes an instance; nothing changes if the series has none of that name.</summary>
    /// <returns><see langword="null"/> if no component would be left: then the whole event is to be deleted.</returns>
    /// <exception cref="ContentFormatException">The body is malformed.</exception>
    public static byte[]? Delete(ReadOnlyMemory<byte> body, ILocalClock floating, DateTime name)
    {
        var series = new EventSeries(body, floating);
        if (series.Find(name) is not { Component: var component })
            return body.ToArray();
        var edit = new BodyEdit(body);
        var isOwn = series.NameOf(component) == name;
        if (isOwn && !series.Overrides.Any())
            return null;
        if (isOwn)
            KeepOnly(series, edit, other => !ReferenceEquals(other, component));
        if (!isOwn || series.NameOf(series.Main) is null)
            new DateLines(series, edit).Add(series.Main, "EXDATE", series.Anchor!.Value with { Local = name });
        return edit.ToArray();
    }

    /// <summary>Removes the components that are not kept. The rest inherit their strictest CLASS, so that a share reveals nothing that was hidden.</summary>
    public static void KeepOnly(EventSeries series, BodyEdit edit, Func<Component, bool> isKept)
    {
        var components = series.Calendar.Instances.ToLookup(isKept);
        foreach (var removed in components[false])
            edit.Remove(removed);
        var strictest = ReadersView.FindStrictestClass(components[false]);
        if (ReadersView.StrictnessOf(strictest) <= ReadersView.StrictnessOf(ReadersView.FindStrictestClass(components[true])))
            return;

        // An unknown CLASS counts as private. It is written as PRIVATE, because its own text could be of any length.
        var name = strictest!.Value.Trim().Equals("CONFIDENTIAL", StringComparison.OrdinalIgnoreCase) ? "CONFIDENTIAL" : "PRIVATE";
        foreach (var kept in components[true])
        {
            kept.Lines.FindAll(line => line.Name == "CLASS").ForEach(edit.Remove);
            edit.Add(kept, $"CLASS:{name}");
        }
    }
}

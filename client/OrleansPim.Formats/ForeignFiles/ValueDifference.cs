namespace OrleansPim.Formats.ForeignFiles;

/// <summary>The values of one property that only one of two versions of a contact, an event or a task has.</summary>
/// <param name="Property">The name of the property. In a part of an event, such as an alarm, it follows the part's name and a space.</param>
/// <param name="Removed">The values that only the first version has.</param>
/// <param name="Added">Those that only the second has.</param>
internal sealed record ValueDifference(string Property, IReadOnlyList<DifferingValue> Removed, IReadOnlyList<DifferingValue> Added)
{
    /// <summary>The removed values, separated by line breaks.</summary>
    public string Before => string.Join('\n', Removed);

    /// <summary>The added values, separated by line breaks.</summary>
    public string After => string.Join('\n', Added);

    /// <summary>Whether it is an extension of an event or a task, or belongs to one of its parts.</summary>
    private bool IsMinor => Property.StartsWith("X-", StringComparison.Ordinal) || Property.Contains(' ', StringComparison.Ordinal);

    private bool HasOtherText => Removed.Concat(Added).Any(value => !value.IsTextShared);

    /// <summary>Like <see cref="FindAll"/>, but finds none if two events or tasks differ only in extensions, parameters or the details of alarms.</summary>
    /// <exception cref="ContentFormatException">A body is malformed.</exception>
    public static List<ValueDifference> Find(ReadOnlyMemory<byte> before, ReadOnlyMemory<byte> after)
    {
        var old = ComponentReader.Read(before);
        var differences = FindAll(old, ComponentReader.Read(after));
        return old.Name == VCard.ComponentName || differences.Exists(difference => !difference.IsMinor && difference.HasOtherText) ? differences : [];
    }

    /// <summary>Compares two versions. The order of lines, their bookkeeping, and the zone definitions of a calendar do not count.</summary>
    /// <remarks>The extensions of an event or a task, and the details of its alarms, count only if they are lost. They come last.</remarks>
    public static List<ValueDifference> FindAll(Component before, Component after)
    {
        var (old, @new) = (new ItemValues(before), new ItemValues(after));
        var (removed, added) = (old.Except(@new), @new.Except(old));
        var properties = removed.Concat(added).Select(values => values.Key).Distinct();
        var differences = properties.Select(name => new ValueDifference(name, [.. removed[name]], [.. added[name]]));
        if (before.Name == VCard.ComponentName)
            return [.. differences];
        return [.. differences.Where(difference => !difference.IsMinor || difference.Removed.Count > 0).OrderBy(difference => difference.IsMinor)];
    }
}

/// <summary>A value that another version of its item lacks, or has with fewer details.</summary>
/// <param name="Occurrence">The <c>RECURRENCE-ID</c> of the exception that has it; otherwise empty.</param>
/// <param name="Text">The unescaped value.</param>
/// <param name="Details">Its label and the parameters that the other version lacks, separated by commas.</param>
/// <param name="IsTextShared">Whether only the details differ.</param>
internal sealed record DifferingValue(string Occurrence, string Text, string Details, bool IsTextShared)
{
    public override string ToString() => Details.Length == 0 ? Text : $"{Text} ({Details})";
}

using System.Buffers;
using System.Globalization;
using System.IO.Compression;
using System.Text;

namespace OrleansPim.Formats.Editing;

/// <summary>The alarms that one recipient has on an item of a shared calendar. The stored body has only the owner's. Pure.</summary>
/// <remarks>
/// They are packed as a calendar object with nothing but the alarms and the times for which they were set. So <see cref="KeptAlarms"/> lets them follow
/// when somebody else moves the event or adds an exception.
/// </remarks>
/// <param name="Packed">The recipient's alarms: their length, a space, and their Brotli data in Base64; <see langword="null"/> for none.</param>
/// <param name="Listed">The <see cref="RecipientAlarms"/> that the recipient added to the body earlier. Their next change moves these into Packed.</param>
/// <param name="ShowsOwners">Whether the person also sees the owner's alarms.</param>
internal readonly record struct PersonalAlarms(string? Packed, string? Listed, bool ShowsOwners)
{
    private const int Quality = 5, Window = 20;

    /// <summary>The item as the person sees it.</summary>
    /// <returns>The same array if nothing differs.</returns>
    public byte[] Show(byte[] stored)
    {
        var listed = Listed?.Split(' ') ?? [];
        var shown = ShowsOwners ? stored : RecipientAlarms.Without(stored, tag => !listed.Contains(tag));
        try
        {
            shown = Packed is null ? shown : KeptAlarms.Apply(Unpack(Packed), shown);
        }
        catch (Exception exception) when (exception is ItemTooLargeException or ContentFormatException or ArgumentOutOfRangeException or OverflowException)
        {
            // After another person's edit, the alarms no longer fit the item's size or times. They are omitted, so that the calendar can be listed.
        }

        return shown.AsSpan().SequenceEqual(stored) ? stored : shown;
    }

    /// <summary>Divides the person's version into the body to store, which has the owner's alarms, and the person's new alarms.</summary>
    /// <param name="stored">The present version; <see langword="null"/> for a new item.</param>
    /// <param name="next">The person's version.</param>
    /// <param name="maximumLength">The most characters of <see cref="Packed"/>.</param>
    /// <exception cref="ItemTooLargeException">The owner's or the person's alarms do not fit.</exception>
    public (byte[] Body, PersonalAlarms Alarms) Split(byte[]? stored, byte[] next, int maximumLength)
    {
        if (CalendarObject.TryRead(next) is not { } sent)
            return (next, this);
        var (bare, listed) = (RecipientAlarms.Without(next, _ => true), Listed?.Split(' ') ?? []);
        var body = stored is null ? bare : KeptAlarms.Apply(RecipientAlarms.Without(stored, listed.Contains), bare);
        List<Instance> instances = [.. sent.Instances.Select(part => new Instance(part, KeptAlarms.AlarmsOf(part)))];
        if (ShowsOwners)
        {
            // An alarm at the same time as one of the owner's is the owner's, unless the person had it already.
            var former = Packed is null ? bare : KeptAlarms.Apply(Unpack(Packed), bare);
            foreach (var (instance, owners, own) in instances.Zip(KeysOf(body), KeysOf(former)))
                instance.Alarms.RemoveAll(alarm => KeptAlarms.KeyOf(alarm) is var key && owners.Contains(key) && !own.Contains(key));
        }

        // Apps give each exception of a series its own copy of an alarm, with another id. If these do not fit, the series' alarm stands for them.
        var packed = instances.TrueForAll(instance => instance.Alarms.Count == 0) ? null
            : TryPack(instances, alarm => Encoding.Latin1.GetString(KeptAlarms.SourceOf(alarm)), maximumLength)
            ?? TryPack(instances, KeptAlarms.KeyOf, maximumLength) ?? throw new ItemTooLargeException(maximumLength);
        return (body.AsSpan().SequenceEqual(next) ? next : body, new PersonalAlarms(packed, Listed: null, ShowsOwners));
    }

    private static IEnumerable<HashSet<string>> KeysOf(byte[] body) =>
        CalendarObject.Read(body).Instances.Select(part => KeptAlarms.AlarmsOf(part).Select(KeptAlarms.KeyOf).ToHashSet());

    private static string? TryPack(List<Instance> instances, Func<Component, string> describe, int maximumLength)
    {
        var main = instances.Find(instance => instance.Part.Find("RECURRENCE-ID") is null);
        List<string> usual = main?.Alarms.ConvertAll(alarm => describe(alarm)) ?? [];
        var text = new ArrayBufferWriter<byte>();
        text.Write("BEGIN:VCALENDAR\r\n"u8);
        foreach (var (part, alarms) in instances.Where(one => ReferenceEquals(one, main) || !one.Alarms.Select(describe).SequenceEqual(usual)))
        {
            Encoding.UTF8.GetBytes($"BEGIN:{part.Name}\r\nUID:x\r\n", text);
            foreach (var line in part.Lines.Where(line => line.Name is "RECURRENCE-ID" or "DTSTART" or "DUE"))
                text.Write(line.Source.Span);
            alarms.ForEach(alarm => ContentLineWriter.WriteSource(text, alarm));
            Encoding.UTF8.GetBytes($"END:{part.Name}\r\n", text);
        }

        text.Write("END:VCALENDAR\r\n"u8);
        var output = new byte[maximumLength];
        if (text.WrittenCount > KeptAlarms.MaximumBytes || !BrotliEncoder.TryCompress(text.WrittenSpan, output, out var length, Quality, Window))
            return null;
        var packed = string.Create(CultureInfo.InvariantCulture, $"{text.WrittenCount} {Convert.ToBase64String(output, 0, length)}");
        return packed.Length <= maximumLength ? packed : null;
    }

    // The packed text is an item property, which the owner's devices can overwrite. A malformed value is read as no alarms.
    private static byte[] Unpack(string packed)
    {
        var input = new byte[packed.Length];
        if (packed.Split(' ') is not [var size, var encoded] || !int.TryParse(size, NumberStyles.None, CultureInfo.InvariantCulture, out var length)
            || length > KeptAlarms.MaximumBytes || !Convert.TryFromBase64String(encoded, input, out var count))
        {
            return [];
        }

        var text = new byte[length];
        return BrotliDecoder.TryDecompress(input.AsSpan(0, count), text, out var written) && written == length ? text : [];
    }

    private sealed record Instance(Component Part, List<Component> Alarms);
}

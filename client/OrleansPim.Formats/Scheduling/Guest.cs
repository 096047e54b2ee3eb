using OrleansPim.Formats.Editing;

namespace OrleansPim.Formats.Scheduling;

/// <summary>An <c>ATTENDEE</c> or <c>ORGANIZER</c> line with its scheduling parameters (RFC 6638 section 7).</summary>
/// <param name="Line">The line.</param>
/// <param name="Key">The normalized address, or else the value as it is written.</param>
/// <param name="IsValid">Whether <paramref name="Key"/> is a mail address.</param>
internal sealed record Guest(ContentLine Line, string Key, bool IsValid)
{
    public const string NeedsAction = "NEEDS-ACTION";
    public const string Declined = "DECLINED";

    /// <summary>The <c>SCHEDULE-STATUS</c> of a guest whose reply is recorded fully, or without some of its instances (RFC 5546 section 3.6).</summary>
    public const string Replied = "2.0", RepliedInPart = "2.6";

    /// <summary>The parameter that keeps the <c>DTSTAMP</c> of the guest's latest reply (RFC 5546 section 2.1.5).</summary>
    public const string RepliedParameter = "X-PIM-REPLIED";

    /// <summary>The parameter with the other address that the guest's latest reply named, and its value if that address is not known.</summary>
    public const string AliasParameter = "X-PIM-BY-ALIAS", UnnamedAlias = "TRUE";

    /// <summary>The <c>PARTSTAT</c> in upper case. An unknown one counts as <c>NEEDS-ACTION</c> (RFC 5545 section 3.2.12).</summary>
    public string Answer => AnswerOf(Line.Parameter("PARTSTAT")) ?? NeedsAction;

    public string? Status => Line.Parameter("SCHEDULE-STATUS");

    /// <summary>Whether the answer comes from a reply to the latest invitation.</summary>
    public bool HasReplied => Status is Replied or RepliedInPart && Answer != NeedsAction;

    /// <summary>Whether the server sends this person's messages. An unknown agent counts as <c>NONE</c> (RFC 6638 section 7.1).</summary>
    public bool IsServerScheduled => Line.Parameter("SCHEDULE-AGENT")?.ToUpperInvariant() is null or "SERVER";

    /// <summary>The address as the line spells it. For the reader's own line, it may be another address than <see cref="Key"/>.</summary>
    public string Spelling => CalendarAddress.Spell(Line.Value.Trim()) ?? Key;

    /// <param name="line">The line.</param>
    /// <param name="own">The reader: the person from whose point of view the event is read, if any.</param>
    /// <param name="alias">The result of <see cref="CalendarUser.FindAlias"/>. A line with that address gets the reader's key.</param>
    public static Guest Of(ContentLine line, CalendarUser? own, string? alias = null) => CalendarAddress.Of(line, own) is { } address
        ? new(line, address == alias ? own!.Address : address, IsValid: true)
        : new(line, line.Value.Trim(), IsValid: false);

    /// <returns><see langword="null"/> unless the text is a <c>PARTSTAT</c> of events.</returns>
    public static string? AnswerOf(string? text) =>
        text?.Trim().ToUpperInvariant() is (NeedsAction or Declined or "ACCEPTED" or "TENTATIVE" or "DELEGATED") and var answer ? answer : null;

    public bool Forces(string method) => method.Equals(Line.Parameter("SCHEDULE-FORCE-SEND"), StringComparison.OrdinalIgnoreCase);

    /// <summary>The header of the line with some parameters set, or removed for <see langword="null"/>. The values must be free of quotes.</summary>
    public LineHeader HeaderWith(params (string Name, string? Value)[] parameters)
    {
        var header = LineHeader.Of(Line);
        foreach (var (name, value) in parameters.Where(parameter => Line.Parameter(parameter.Name) != parameter.Value))
            header = value is null ? header.Without(name) : header.Without(name).With($"{name}={LineHeader.Quote(value)}");
        return header;
    }

    /// <summary>Sets parameters as <see cref="HeaderWith"/> does, and leaves the line alone if it has them already. Call it once per line and edit.</summary>
    public void Set(BodyEdit edit, params (string Name, string? Value)[] parameters)
    {
        if (Array.Exists(parameters, parameter => Line.Parameter(parameter.Name) != parameter.Value))
            edit.Replace(Line, HeaderWith(parameters));
    }

    /// <summary>A parameter of this line in the form that <see cref="Set"/> takes.</summary>
    public (string Name, string? Value) Copy(string name) => (name, Line.Parameter(name)?.Replace("\"", string.Empty, StringComparison.Ordinal));
}

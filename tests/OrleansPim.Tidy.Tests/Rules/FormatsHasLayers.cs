namespace OrleansPim.Tests.Tidy.Rules;

/// <summary>The layers of Formats: the parsers, which are in no folder, then reading, editing and the features.</summary>
internal sealed class FormatsHasLayers() : LayerRule(
    Project,
    [
        "Unicode", "", "Charsets", "Media", "Rfc5545ICalendar", "Fields", "Search", "Editing", "ForeignFiles", "ContactTables", "Scheduling", "Feeds",
    ])
{
    private const string Project = "client/OrleansPim.Formats/";

    public override IReadOnlyList<SourceFile> Offenders { get; } =
    [
        new(Project + "One.cs", "class One { Fields.ContactKey _key; }"),
        new(Project + "Unicode/One.cs", "namespace OrleansPim.Formats.Unicode; class One { VCard _card; }"),
        new(Project + "Editing/One.cs", "using OrleansPim.Formats.Scheduling; class One { ScheduledEvent _event; }"),
        new(Project + "Elsewhere/One.cs", "class One;"),
    ];
}

namespace OrleansPim.Tests.Tidy.Rules;

/// <summary>The layers of Portal: what all pages share, then the features, then the pages that combine features.</summary>
internal sealed class PortalHasLayers() : LayerRule(
    Project,
    [
        "Frame", "Messages", "Items", "SignIn", "Collections", "Calendars", "Changes", "Import", "Photos", "History", "Invitations", "Contacts", "Agenda",
        "Tasks", "Search", "Shares", "Feeds", "Devices", "Settings", "Today", "",
    ])
{
    private const string Project = "client/OrleansPim.Portal/";

    public override IReadOnlyList<SourceFile> Offenders { get; } =
    [
        new(Project + "Frame/One.cs", "using OrleansPim.Portal.SignIn; class One { Sessions _sessions; }"),
        new(Project + "Frame/One.cs", "using OrleansPim.Portal.Today; class One { object Go() => visit.Show<TodayPage>(1); }"),
        new(Project + "Frame/One.cs", "using OrleansPim.Portal.SignIn; class One { object Go() => client.FindLinkAsync(guest); }"),
        new(Project + "Frame/One.cs", "namespace OrleansPim.Portal.Frame; class One { object _type = typeof(PortalExtensions); }"),
        new(Project + "Frame/One.razor", "<PhotoGrid />"),
        new(Project + "Agenda/One.razor", "@using OrleansPim.Portal.Tasks\n<TaskRows />"),
        new(Project + "Agenda/One.razor", "<a href=\"@Tasks.TaskLists.All\"></a>"),
        new(Project + "Elsewhere/One.cs", "class One;"),
    ];
}

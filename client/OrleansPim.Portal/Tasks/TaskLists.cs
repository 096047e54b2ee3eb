using OrleansPim.Portal.Calendars;
using OrleansPim.Portal.Collections;
using OrleansPim.Portal.Frame;
using OrleansPim.Portal.Items;

namespace OrleansPim.Portal.Tasks;

/// <summary>The page of each task list. The pages of a task carry the list's parameter, so that their forms return there.</summary>
internal static class TaskLists
{
    /// <summary>The page of all tasks.</summary>
    public const string All = "/tasks";

    /// <summary>The parameter that narrows that page to one list.</summary>
    public const string Parameter = "list";

    /// <summary>The parameter that selects a list for the next new task on the page of all tasks.</summary>
    public const string Into = "into";

    /// <summary>The task lists, and the calendars that hold tasks, each with the number of its open tasks.</summary>
    public static List<(CollectionId Id, int Open)> Of(Visit visit, CalendarList calendars)
    {
        var tasks = calendars.Tasks.ToLookup(task => task.Collection);
        return
        [
            .. visit.ShownCollections(CollectionKind.Calendar).Where(one => CollectionForm.TypeOf(one) == CollectionType.List || tasks.Contains(one.Id))
                .OrderBy(one => one.Id != CollectionId.Tasks).Select(one => (one.Id, tasks[one.Id].Count(task => task.DoneAt is null))),
        ];
    }

    public static string AddressOf(CollectionId list) => All + QueryOf(list.Name);

    /// <summary>The page on which the reader came to a task.</summary>
    public static string BackOf(Visit visit) => All + QueryOf(visit);

    /// <summary>What follows the address of a task so that its forms return to the present list; empty on any other page.</summary>
    public static string QueryOf(Visit visit) => QueryOf(visit.Query(Parameter));

    private static string QueryOf(string list) => list.Length == 0 ? string.Empty : $"?{Parameter}={Uri.EscapeDataString(list)}";
}

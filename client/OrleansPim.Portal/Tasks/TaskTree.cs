using OrleansPim.Portal.Calendars;

namespace OrleansPim.Portal.Tasks;

/// <summary>A task in the list.</summary>
/// <param name="Task">The task, with its depth and its parent's title.</param>
/// <param name="Lead">The open task of its branch that is due first, or else the top one. It gives the branch its heading and its place.</param>
internal readonly record struct TaskRow(TaskDigest Task, TaskDigest Lead);

/// <summary>Puts subtasks under their parents.</summary>
internal static class TaskTree
{
    /// <summary>Lists every task once. Siblings keep their order; a subtask whose parent is missing, or done while it is open, is at the top level.</summary>
    public static List<TaskRow> Arrange(IReadOnlyList<TaskDigest> tasks)
    {
        var byUid = tasks.Where(task => task.Uid is not null).DistinctBy(task => (task.Collection, task.Uid)).ToDictionary(task => (task.Collection, task.Uid));
        var children = tasks.Where(IsNested).ToLookup(task => (task.Collection, task.Parent));
        var places = tasks.Index().ToDictionary(one => (one.Item.Collection, one.Item.Name), one => one.Index);
        var (branches, seen) = (new List<(TaskDigest Lead, List<TaskDigest> Tasks)>(), new HashSet<TaskDigest>(ReferenceEqualityComparer.Instance));
        var pending = new Stack<(TaskDigest Task, int Depth)>();

        // Tasks that are each other's parents have no root, so one of them becomes it.
        foreach (var root in tasks.OrderBy(task => task.DoneAt is not null).ThenBy(IsNested))
        {
            var branch = new List<TaskDigest>();
            pending.Push((root, 0));
            while (pending.TryPop(out var next))
            {
                if (!seen.Add(next.Task))
                    continue;
                var task = ParentOf(next.Task) is { } parent ? next.Task with { Depth = next.Depth, ParentTitle = parent.Title } : next.Task;
                branch.Add(task);
                foreach (var child in children[(task.Collection, task.Uid)].Reverse())
                    pending.Push((child, next.Depth + 1));
            }

            branches.Add((branch.Where(task => task is { DoneAt: null, Due: not null }).MinBy(PlaceOf) ?? root, branch));
        }

        return [.. branches.OrderBy(branch => PlaceOf(branch.Lead)).SelectMany(branch => branch.Tasks.Select(task => new TaskRow(task, branch.Lead)))];

        int PlaceOf(TaskDigest task) => places[(task.Collection, task.Name)];

        TaskDigest? ParentOf(TaskDigest task) => task.Parent is null ? null : byUid.GetValueOrDefault((task.Collection, task.Parent));

        bool IsNested(TaskDigest task) => ParentOf(task) is { } parent && parent.DoneAt.HasValue == task.DoneAt.HasValue;
    }

    /// <summary>The subtasks at any depth, open or done, that move with a task to another list, in the order of their names.</summary>
    /// <remarks>Once the task has moved, the result includes those that have followed it. So a repeated form asks for the same changes.</remarks>
    public static List<ItemName> FindFollowers(IReadOnlyList<TaskDigest> tasks, ItemName name, CollectionId source, CollectionId destination)
    {
        if ((Find(source) ?? Find(destination)) is not { } root)
            return [];
        var children = tasks.Where(task => task.Collection == source || task.Collection == root.Collection).ToLookup(task => task.Parent);
        var (found, pending) = (new HashSet<ItemName> { name }, new Stack<TaskDigest>([root]));
        while (pending.TryPop(out var parent))
        {
            foreach (var child in parent.Uid is null ? [] : children[parent.Uid])
            {
                if (found.Add(child.Name))
                    pending.Push(child);
            }
        }

        return [.. found.Where(other => other != name).Order()];

        TaskDigest? Find(CollectionId list) => tasks.FirstOrDefault(task => task.Collection == list && task.Name == name);
    }
}

using OrleansPim.Contracts.Changes;
using OrleansPim.Contracts.Identity;
using OrleansPim.Tests.Browser;
using OrleansPim.Tests.Gateway.EndToEnd;
using OrleansPim.Tests.Gateway.Feeds;
using OrleansPim.Tests.Gateway.Sharing;

namespace OrleansPim.Tests.Portal.Items;

/// <summary>Goal: each task list has a page, and a task keeps its subtasks. Method: a browser and a phone, with the lists "tasks" and "shop".</summary>
[Collection(nameof(PortalTests))]
public sealed class TaskListTests(GatewayHost host, SharedChromium chromium) : IClassFixture<SharedChromium>
{
    private const string Shop = "/tasks?list=shop";

    [Fact]
    public async Task Page_of_a_list_shows_only_its_tasks_and_every_form_returns_to_it()
    {
        using var owner = await FillAsync();

        var list = await owner.Browser.FollowAsync(await owner.Browser.GetAsync("/tasks"), "Shopping");
        var added = await owner.Browser.PressAsync(list, "Add", ("title", "Milk"));
        var edited = await owner.PressAsync(added.Link("Edit Milk"), "Save", ("title", "Oat milk"));
        var done = await owner.Browser.PressAsync(edited, "Mark as completed: Oat milk");
        var deleted = await owner.PressAsync(done.Link("Edit Oat milk"), "Delete Oat milk");

        Assert.All([list, added, edited, done, deleted], page => Assert.StartsWith(Shop, page.Address, StringComparison.Ordinal));
        Assert.Matches("Shopping 1 open.* Tasks · 4 Shopping · 1 .*Mark as completed: Oat milk", edited.Text);
        Assert.DoesNotContain("Trip", edited.Text, StringComparison.Ordinal);
        Assert.Equal(404, (await owner.Browser.GetAsync("/tasks?list=..%2Fnone")).Status);
        var all = await owner.PressAsync("/tasks", "Add", ("title", "Tea"), ("collection", "shop"));
        Assert.Contains("Trip", all.Text, StringComparison.Ordinal);
        Assert.Contains(("collection", "shop"), all.Form("Add").Fields);
    }

    [Fact]
    public async Task Overdue_subtask_makes_its_branch_overdue_and_undated_tasks_have_their_own_heading()
    {
        using var owner = await FillAsync();
        await owner.PutTaskAsync("pass", "SUMMARY:Passport", "RELATED-TO:bags", "DUE;VALUE=DATE:19990101");
        await owner.PutTaskAsync("tax", "SUMMARY:Tax", "DUE;VALUE=DATE:20900101");

        Assert.Matches("Overdue.*Trip.*Bags.*Passport.*Later.*Tax.*No due date.*Call", await owner.ReadAsync("/tasks"));
    }

    [Fact]
    public async Task Form_of_a_task_shows_its_parent_and_its_subtasks_and_adds_one()
    {
        using var owner = await FillAsync();

        var added = await owner.PressAsync("/tasks/tasks/bags.ics", "Add", ("title", "Boots"));

        Assert.Matches("Subtask of “Trip”.*Subtasks.*Boots.*Socks", added.Text);
        Assert.Single(await owner.ReadAllAsync(owner.Phone.Tasks), body => body.Contains("RELATED-TO;RELTYPE=PARENT:bags", StringComparison.Ordinal));
    }

    [Theory, InlineData(0), InlineData(101)]
    public async Task Subtasks_at_any_depth_move_with_their_task_once_and_return_with_one_undo(int more)
    {
        using var owner = await FillAsync();
        var parts = Enumerable.Range(0, more).Select(index => $"BEGIN:VTODO\r\nUID:part-{index}\r\nRELATED-TO:socks\r\nEND:VTODO\r\n");
        if (more > 0)
            await owner.Phone.ImportAsync(Samples.Calendar(string.Concat(parts)));
        var (before, form) = (await Family.NamesAsync(owner.Phone, owner.Phone.Tasks), await owner.Browser.GetAsync("/tasks/tasks/trip.ics"));

        var first = await owner.Browser.PressAsync(form, "Save", ("collection", "shop"));
        var entries = await owner.CountEntriesAsync();
        var second = await owner.Browser.PressAsync(form, "Save", ("collection", "shop"));

        Assert.All([first, second], page => Assert.Equal($"“Trip” saved Its {3 + more} subtasks were moved too. Undo", page.Notice));
        Assert.Equal(entries, await owner.CountEntriesAsync());
        Assert.Equal("call.ics", await Family.NamesAsync(owner.Phone, owner.Phone.Tasks));
        await owner.Browser.PressAsync(second, "Undo");
        Assert.Equal(before, await Family.NamesAsync(owner.Phone, owner.Phone.Tasks));
    }

    [Fact]
    public async Task Nothing_moves_if_a_subtask_cannot_and_a_cycle_moves_whole()
    {
        using var owner = await FillAsync();
        await owner.PutAsync($"{owner.Phone.Home()}shop/socks.ics", Owner.Calendar("VTODO", "other", "SUMMARY:Other socks"));
        await owner.PutTaskAsync("hen", "SUMMARY:Hen", "RELATED-TO:egg");
        await owner.PutTaskAsync("egg", "SUMMARY:Egg", "RELATED-TO:hen");

        Assert.Equal(409, (await owner.PressAsync("/tasks/tasks/trip.ics", "Save", ("collection", "shop"))).Status);
        await owner.PressAsync("/tasks/tasks/hen.ics", "Save", ("collection", "shop"));

        Assert.Equal("egg.ics hen.ics socks.ics", await Family.NamesAsync(owner.Phone, $"{owner.Phone.Home()}shop/"));
    }

    [Theory, InlineData(1280), InlineData(390)]
    [Trait("Category", "Slow")]
    public async Task List_is_opened_and_filled_by_pointer(int width)
    {
        using var owner = await FillAsync();
        var screen = Screen.Of(width);
        var user = new PointerUser(await chromium.OpenAsync(screen), screen);
        await user.GoAsync(new Uri(host.Address, "/tasks/tasks/bags.ics"));
        await user.SignInAsync(owner.Phone.Subscriber.Value, owner.Phone.Password!);

        Assert.Empty(await user.Page.InspectAsync("task-subtasks"));
        await user.Page.SetViewportSizeAsync(screen.Width, screen.Height);
        await user.Page.Locator("#collection").SelectOptionAsync("shop");
        await user.PressAsync("Save");
        await user.Page.NavigateByAsync(() => user.PointAsync(user.Page.Locator(".lists a", new() { HasText = "Shopping" })));
        await user.TypeAsync("New task", "Milk");
        await user.PressAsync("Add");

        Assert.Equal(["Shopping", "Shopping · 3"], await user.Page.Locator("h1, .lists [aria-current]").AllInnerTextsAsync());
        Assert.Empty(await user.Page.InspectAsync("task-one-list"));
    }

    private async Task<Owner> FillAsync()
    {
        var owner = await Owner.NewAsync(host);
        var list = new CreateCollection
        {
            Collection = new CollectionId(CollectionKind.Calendar, "shop"),
            Components = ["VTODO"],
            Properties = new Dictionary<string, string> { ["{DAV:}displayname"] = "Shopping" },
        };
        await host.Client.Operator.Subscriber(owner.Phone.Subscriber).ChangeAsync(new DeviceId("phone"), [list], TestContext.Current.CancellationToken);
        await owner.PutTaskAsync("trip", "SUMMARY:Trip");
        await owner.PutTaskAsync("bags", "SUMMARY:Bags", "RELATED-TO;RELTYPE=PARENT:trip");
        await owner.PutTaskAsync("socks", "SUMMARY:Socks", "RELATED-TO:bags");
        await owner.PutTaskAsync("visa", "SUMMARY:Visa", "RELATED-TO:trip", "STATUS:COMPLETED");
        await owner.PutTaskAsync("call", "SUMMARY:Call", "RELATED-TO;RELTYPE=SIBLING:trip");
        return owner;
    }
}

using OrleansPim.Client;
using OrleansPim.Contracts.Access;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.TestKit.Browser;
using OrleansPim.TestKit.Phones;

namespace OrleansPim.Tests.Portal;

/// <summary>Goal: a form has the rights that its session has at the commit. Method: another change overtakes the form on its way to the grain.</summary>
[Collection(nameof(AccountPages))]
public sealed class RevokedFormTests(AccountHost host)
{
    private static readonly DeviceId First = new("phone");

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("/settings", nameof(ISubscriberGrain.SetProfileAsync))]
    [InlineData("/contacts/new", nameof(ISubscriberGrain.ChangeAsync))]
    public async Task Form_whose_device_is_signed_out_on_the_way_changes_nothing(string address, string method)
    {
        var phone = await host.Gateway.NewPhoneAsync();
        using var browser = await host.Gateway.SignInAsync(phone);
        var (form, revokedAt) = (await browser.GetAsync(address), 0L);

        var page = await OvertakeAsync(method, () => browser.PressAsync(form, "Save", (address == "/settings" ? "name" : "given", "Eve")), async () =>
        {
            await host.Of(phone).RevokeDeviceAsync(First, Stop);
            revokedAt = await SequenceAsync(phone);
        });

        Assert.Equal(revokedAt, await SequenceAsync(phone));
        Assert.Contains("signed out", page.Text, StringComparison.Ordinal);
    }

    [Theory, InlineData(false), InlineData(true)]
    public async Task Saving_the_name_does_not_bring_back_an_address_that_staff_typed_and_took_back(bool isOwner)
    {
        var phone = await host.Gateway.NewPhoneAsync();
        await SetAddressAsync(phone, First, "own@example.org");
        await SetAddressAsync(phone, DeviceId.Administration, "typed@example.org");
        using var browser = await host.Gateway.SignInAsync(isOwner ? phone : await host.AddAsync(phone, "Tablet"));
        var form = await browser.GetAsync("/settings");

        await OvertakeAsync(
            nameof(ISubscriberGrain.SetProfileAsync),
            () => browser.PressAsync(form, "Save", ("name", "Ann")),
            () => SetAddressAsync(phone, DeviceId.Administration, "own@example.org"));

        Assert.Equal(new SubscriberProfile { Name = "Ann", Email = "own@example.org" }, await host.Of(phone).GetProfileAsync(Stop));
    }

    [Fact]
    public async Task Password_that_stops_owning_the_account_on_the_way_does_not_change_the_address()
    {
        var phone = await host.Gateway.NewPhoneAsync();
        using var browser = await host.Gateway.SignInAsync(phone);
        var form = await browser.GetAsync("/settings");

        var page = await OvertakeAsync(
            nameof(ISubscriberGrain.SetProfileAsync),
            () => browser.PressAsync(form, "Save", ("mail", "eve@example.org")),
            () => host.AddAsync(phone, "Account", LinkPurpose.Account));

        Assert.Null((await host.Of(phone).GetProfileAsync(Stop)).Email);
        Assert.Contains("Nothing was changed", page.Text, StringComparison.Ordinal);
    }

    private Task SetAddressAsync(Phone phone, DeviceId by, string address) =>
        host.Of(phone).SetProfileAsync(new RequestIdSource().Next(), by, new SubscriberProfile { Email = address }, Stop);

    private async Task<long> SequenceAsync(Phone phone) => (await host.Of(phone).GetInfoAsync(ReadConsistency.Linearizable, Stop)).Sequence;

    private async Task<WebPage> OvertakeAsync(string method, Func<Task<WebPage>> send, Func<Task> overtake)
    {
        var (arrived, overtaken) = (new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously), new TaskCompletionSource());
        host.BeforeCall = call => call.MethodName == method && arrived.TrySetResult() ? overtaken.Task : Task.CompletedTask;
        try
        {
            var page = send();
            Assert.Same(arrived.Task, await Task.WhenAny(arrived.Task, page));
            await overtake();
            overtaken.SetResult();
            return await page;
        }
        finally
        {
            host.BeforeCall = null;
            overtaken.TrySetResult();
        }
    }
}

using System.Text;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using OrleansPim.Contracts.Identity;
using OrleansPim.Gateway.Dav.Dispatch;
using OrleansPim.Gateway.Dav.Rfc4918WebDav;
using OrleansPim.Gateway.Requests;
using OrleansPim.Tests.Gateway.EndToEnd;

namespace OrleansPim.Tests.Gateway.Checks;

/// <summary>Goal: a gateway stores what a phone sent, and reports what the grain did. Method: plant bugs around the real PUT and DELETE.</summary>
public sealed class ChangeCheckTests(FaultyGateway gateway) : IClassFixture<FaultyGateway>
{
    [Theory, InlineData(false, 1), InlineData(false, 20_000), InlineData(true, 1), InlineData(true, 1_500_000)]
    public async Task An_upload_that_the_gateway_altered_is_not_committed(bool isPhoto, int length)
    {
        var phone = await gateway.Host.NewPhoneAsync();
        var (path, card) = (isPhoto ? phone.Photos + "a.jpg" : phone.Contacts + "a.vcf", Samples.Card("a", $"{new string('n', length)} Jürgen"));

        await gateway.AssertWithheldAsync(
            async (call, real) =>
            {
                var text = await new StreamReader(call.Http.Request.Body).ReadToEndAsync(call.Cancellation);
                call.Http.Request.Body = new MemoryStream(Encoding.ASCII.GetBytes(text));
                await real(call);
            },
            () => phone.SendAsync("PUT", path, card));

        Assert.Equal(404, (await phone.GetAsync(path)).Code);
        Assert.Equal(201, (await phone.SendAsync("PUT", path, card)).Code);
    }

    [Fact]
    public async Task An_upload_that_was_read_in_part_is_not_committed()
    {
        var phone = await gateway.Host.NewPhoneAsync();
        await gateway.AssertWithheldAsync(
            async (call, real) =>
            {
                var start = new byte[10];
                await call.Http.Request.Body.ReadExactlyAsync(start, call.Cancellation);
                call.Http.Request.Body = new MemoryStream(start);
                await real(call);
            },
            () => phone.SendAsync("PUT", phone.Photos + "a.jpg", new string('a', 100)));
        Assert.Equal(404, (await phone.GetAsync(phone.Photos + "a.jpg")).Code);
    }

    [Theory]
    [InlineData("PUT", "success"), InlineData("PUT", "412"), InlineData("PUT", "no condition"), InlineData("PUT", "other tag"), InlineData("PUT", "other item")]
    [InlineData("DELETE", "success"), InlineData("DELETE", "412"), InlineData("DELETE", "no condition"), InlineData("DELETE", "other item")]
    public async Task A_change_has_the_target_and_condition_of_its_request_and_the_status_of_its_result(string method, string bug)
    {
        var phone = await gateway.Host.NewPhoneAsync();
        var tag = (await phone.PutCardAsync("a.vcf", Samples.Card("a"))).ETag!;

        await gateway.AssertWithheldAsync(
            (call, real) =>
            {
                if (bug is "no condition" or "other tag")
                    call.Http.Request.Headers.IfMatch = bug == "other tag" ? $"\"{new string('0', ETag.Length)}\"" : null;
                call.Http.Response.StatusCode = StatusCodes.Status204NoContent;
                return bug switch
                {
                    "success" => Task.CompletedTask,
                    "412" => throw HttpRefusal.PreconditionFailed(),
                    "other item" => real(new DavCall(call.Http, call.Path with { Item = new ItemName("b.vcf") }, call.Subscriber, call.Device)),
                    _ => real(call),
                };
            },
            () => phone.SendAsync(method, phone.Contacts + "a.vcf", method == "PUT" ? Samples.Card("a", "Bob") : null, ("If-Match", tag)));

        Assert.Equal(tag, (await phone.GetAsync(phone.Contacts + "a.vcf")).ETag);
    }

    [Theory, InlineData("COPY", "move"), InlineData("MOVE", "overwrite"), InlineData("COPY", "overwrite"), InlineData("MOVE", "destination")]
    public async Task A_copy_or_move_removes_and_replaces_only_what_its_request_allows(string method, string bug)
    {
        var phone = await gateway.Host.NewPhoneAsync();
        foreach (var name in (string[])["a", "b"])
            (await phone.SendAsync("PUT", phone.Photos + name, name)).EnsureSuccess();
        var (destination, overwrite) = bug == "overwrite" ? ("b", "F") : ("c", "T");

        await gateway.AssertWithheldAsync(
            (call, real) =>
            {
                call.Http.Request.Headers["Overwrite"] = "T";
                call.Http.Request.Headers["Destination"] = phone.Photos + (bug == "move" ? "c" : "b");
                return bug == "move" ? ActivatorUtilities.CreateInstance<MoveMethod>(gateway.Host.Services).HandleAsync(call) : real(call);
            },
            () => phone.SendAsync(method, phone.Photos + "a", (string?)null, ("Destination", phone.Photos + destination), ("Overwrite", overwrite)));

        foreach (var name in (string[])["a", "b"])
            Assert.Equal(Encoding.ASCII.GetBytes(name), (await phone.GetAsync(phone.Photos + name)).Body);
    }

    [Fact]
    public async Task The_log_names_the_check_the_route_and_the_subscriber()
    {
        var phone = await gateway.Host.NewPhoneAsync();
        await gateway.AssertWithheldAsync((_, _) => Task.CompletedTask, () => phone.PutCardAsync("a.vcf", Samples.Card("a")));
        Assert.StartsWith(
            $"The Change check failed in PUT /dav/{{**path}} for subscriber/{phone.Subscriber}: a success without a commit.", gateway.Host.FailedChecks[^1],
            StringComparison.Ordinal);

        await phone.PutCardAsync("a.vcf", Samples.Card("a"));
        Assert.False(await gateway.IsMarked);
    }

    [Fact]
    public async Task The_ETag_of_a_PUT_is_the_hash_of_its_body()
    {
        var phone = await gateway.Host.NewPhoneAsync();
        await gateway.AssertWithheldAsync(
            async (call, real) =>
            {
                await real(call);
                call.Http.Response.Headers.ETag = $"\"{new string('0', ETag.Length)}\"";
            },
            () => phone.PutCardAsync("a.vcf", Samples.Card("a")));
    }
}

using System.Text;
using OrleansPim.Contracts.Access;
using OrleansPim.Contracts.Changes;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Silo.Rollouts.Gateways;
using OrleansPim.Silo.Rollouts.Trials;
using OrleansPim.Tests.Grains.State;

namespace OrleansPim.Tests.Silo.Rollouts;

/// <summary>Goal: two gateways differ in what a device relies on, and in nothing else. Method: the values of pairs of responses and calls.</summary>
public sealed class TrialValuesTests
{
    private const string A = "<response><href>/a</href><propstat><prop><getetag>1</getetag></prop><status>HTTP/1.1 200 OK</status></propstat></response>";
    private const string B = "<response><href>/b</href><status>HTTP/1.1 404 Not Found</status></response>";

    [Theory]
    [InlineData("application/json", """{"a":1}""", """{"b":2, "a":1}""", false)]
    [InlineData("application/json", """{"a":1}""", """{"a":"1"}""", true)]
    [InlineData("application/json", """{"a":1,"b":2}""", """{"a":1}""", true)]
    [InlineData("application/json", """{"a":[1]}""", """{"a":[1,2]}""", true)]
    [InlineData("application/json", "{ a stored file", "{ another file", true)]
    [InlineData("text/html", "<p>Hello", "<h1>Hello</h1>", false)]
    [InlineData("text/vcard", "FN:Zoë", "FN:Zo?", true)]
    public void Added_fields_and_markup_are_no_difference(string type, string old, string next, bool differs) =>
        Assert.Equal(differs, Differ(ValuesOf(type, old), ValuesOf(type, next)));

    [Theory]
    [InlineData(A + B, B + A, false)]
    [InlineData(A + B, A, true)]
    [InlineData(A, A + B, true)]
    [InlineData(A, "<response><href>/a</href><propstat><prop><getetag>2</getetag></prop><status>HTTP/1.1 200 OK</status></propstat></response>", true)]
    [InlineData(A, "<response><href>/a</href><propstat><prop><getetag/></prop><status>HTTP/1.1 404 Not Found</status></propstat></response>", true)]
    [InlineData(A, "<response><href>/a</href><propstat><prop><x/><getetag>1</getetag></prop><status>HTTP/1.1 200 OK</status></propstat></response>", false)]
    public void Multistatus_must_have_the_same_members_in_any_order(string old, string next, bool differs)
    {
        Assert.Equal(differs, Differ(Multistatus(old), Multistatus(next)));

        static Dictionary<string, string> Multistatus(string members) => ValuesOf("application/xml", $"<multistatus xmlns='DAV:'>{members}</multistatus>");
    }

    [Fact]
    public void Call_differs_by_its_content_but_not_by_its_release_and_shows_no_content()
    {
        var change = StateWorld.NewContact("private", body: "private");
        var request = new ChangeRequest { RequestId = new RequestId(Guid.NewGuid()), Device = new DeviceId("phone"), Changes = [change] };

        Assert.False(Differ(Of(request), Of(request with { Release = "9.0.0" })));
        Assert.True(Differ(Of(request), Of(request with { Changes = [StateWorld.NewContact("private", body: "Private")] })));
        Assert.True(Differ(Of(request), Of(request with { Changes = [change, change] })));
        Assert.DoesNotContain("private", string.Concat(Of(request)), StringComparison.Ordinal);

        static Dictionary<string, string> Of(ChangeRequest one) => CallValues.Of("ChangeAsync", "ann", [one]);
    }

    // A new method with a reading verb runs in both versions' trials. Add it here only if it commits nothing.
    [Fact]
    public void Trial_calls_only_the_methods_that_are_known_to_read()
    {
        const string known = "Authenticate Find FindByAddress FindLink FindPhotoByNumber FindRecipient FindSequence GetAccess GetCollections GetDetails "
            + "GetHistory GetInbox GetInfo GetItems GetNotices GetPhotoBackups GetQuestions GetReleases GetScheduling GetStanding GetUploads List "
            + "GetAccessChanges PreviewLoss PreviewRestore PreviewUndo ReadChunk ReadShared Sync";
        Type[] grains = [typeof(ISubscriberGrain), .. typeof(ISubscriberGrain).GetInterfaces(), typeof(IAppSignInGrain)];
        var methods = grains.SelectMany(grain => grain.GetMethods()).Select(method => method.Name);

        var reads = methods.Where(CallValues.IsRead).Select(name => name[..^"Async".Length]);

        Assert.Empty(reads.Except(known.Split(' ')));
    }

    private static Dictionary<string, string> ValuesOf(string type, string body) =>
        ResponseValues.Of(new TrialResult(IsComparable: true, HasCalled: true, Change: null, 200) { MediaType = type, Body = Encoding.UTF8.GetBytes(body) });

    private static bool Differ(Dictionary<string, string> old, Dictionary<string, string> next) =>
        old.Any(value => next.GetValueOrDefault(value.Key) != value.Value);
}

using System.Reflection;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using OrleansPim.Client.Checks;
using OrleansPim.Contracts.Identity;
using OrleansPim.Gateway.JsonApi;
using OrleansPim.TestKit.Phones;
using OrleansPim.Tests.Gateway.Sharing;

namespace OrleansPim.Tests.Gateway.EndToEnd;

/// <summary>Goal: the OpenAPI document says what the routes do, and keeps its released names. Method: compare it with all routes of a whole gateway.</summary>
[Collection(nameof(GatewayTests))]
public sealed class JsonDocumentTests(GatewayHost host)
{
    private const string Root = "/api/v1/subscribers/{id}";

    private const string ReleasedOperations =
        "getCollections getItems getContent getChanges getEvents getShares giveShare endShare answerShare export change putContent getHistory "
        + "getHistoryChanges undo import getAccount getOrders deleteAccount restore";

    private const string ReleasedSchemas =
        "AccountDeletionModel AccountDeviceModel AccountModel AccountOrderModel BatchModel BatchResultModel ChangeCountModel ChangedFolderModel "
        + "ChangedItemModel ChangeModel CollectionModel GiveModel GivenModel HistoryEventModel HistoryModel ImportedItemModel ImportRefusalModel "
        + "ImportResultModel ImportUndoModel ItemModel ItemPageModel MassDeletionModel OutcomeModel PastChangeModel PastChangesModel PausedModel "
        + "ProblemDetails ReceivedModel RestoredModel RestoreModel RestoreUnderWayModel ShareAnswerModel SharesModel SpanModel Stream SyncPageModel "
        + "UndoModel UndoneModel UploadResultModel";

    private IEnumerable<(string Method, string Path, RouteEndpoint Endpoint)> Routes =>
        from endpoint in host.Services.GetRequiredService<EndpointDataSource>().Endpoints.Cast<RouteEndpoint>()
        where endpoint.RoutePattern.RawText!.StartsWith(Root, StringComparison.Ordinal)
        from method in endpoint.Metadata.GetRequiredMetadata<IHttpMethodMetadata>().HttpMethods
        where method != "HEAD"
        select (method, endpoint.RoutePattern.RawText!, endpoint);

    [Fact]
    public async Task Every_route_and_each_of_its_parameters_has_a_description()
    {
        var document = await ReadAsync();

        Assert.All(Routes, route =>
        {
            var operation = document["paths"]![route.Path]?[route.Method.ToLowerInvariant()];
            Assert.NotEmpty((string?)operation?["summary"] ?? string.Empty);
            Assert.NotEmpty((string?)operation!["operationId"] ?? string.Empty);
            Assert.All(operation.All("parameters"), parameter => Assert.NotEmpty((string?)parameter["description"] ?? string.Empty));
            Assert.All(route.Endpoint.Metadata.GetRequiredMetadata<MethodInfo>().GetParameters().Skip(1), parameter =>
                Assert.Single(parameter.GetCustomAttributes<ParameterAttribute>()));
        });
    }

    [Fact]
    public async Task Released_operations_and_schemas_keep_their_names()
    {
        var schemas = (await ReadAsync())["components"]!["schemas"]!.AsObject().Select(schema => schema.Key);

        Assert.Empty(ReleasedOperations.Split(' ').Except(Routes.Select(route => NameOf(route.Endpoint))));
        Assert.Empty(ReleasedSchemas.Split(' ').Except(schemas));
    }

    [Fact]
    public async Task Every_access_level_of_the_document_is_accepted_and_returned()
    {
        var (schemas, family) = ((await ReadAsync())["components"]!["schemas"]!.AsObject(), await Family.NewAsync(host));
        string[] levels = ["read", "read-write", "read-write-except-private"];

        foreach (var model in (string[])["GiveModel", "GivenModel", "ReceivedModel"])
            Assert.Equal(levels, schemas[model]!["properties"]!["access"]!.All("enum").Select(word => $"{word}"));
        foreach (var level in levels)
            Assert.Equal(level, $"{(await family.GiveAsync(level)).Ok()["given"]![0]!["access"]}");
        var words = schemas.SelectMany(schema => schema.Value!["properties"]?.AsObject() ?? [])
            .Where(member => member.Key is "op" or "kind" or "access" or "itemKind" or "change" or "state" or "standing");
        Assert.All(words, member => Assert.NotNull(member.Value!["enum"]));
    }

    [Fact]
    public async Task Every_route_refuses_an_unknown_parameter()
    {
        var phone = await host.NewPhoneAsync();

        foreach (var (method, path, _) in Routes)
        {
            var address = phone.Api(path[(Root.Length + 1)..].Replace("{", "", StringComparison.Ordinal).Replace("}", "", StringComparison.Ordinal));
            var type = path.EndsWith("/import", StringComparison.Ordinal) ? ("Content-Type", "text/plain") : Family.Json;
            var answer = await phone.SendAsync(method, $"{address}?colour=red", "{}", type);
            Assert.True(answer.Code == 400 && answer.Text.Contains("Unknown parameter colour", StringComparison.Ordinal), $"{method} {path}: {answer.Text}");
        }
    }

    [Theory]
    [InlineData("items", "limit=1", 200), InlineData("items", "limit=1&limit=2", 400), InlineData("items", "start=0&timeZone=UTC", 400)]
    [InlineData("content", "name=absent&size=64&crop=square", 404)]
    [InlineData("changes", "bodies=maybe", 400), InlineData("changes", "fields=1", 400)]
    public async Task Route_takes_only_its_own_parameters_and_each_once(string path, string query, int status)
    {
        var phone = await host.NewPhoneAsync();

        Assert.Equal(status, (await phone.GetAsync(phone.Api($"{path}?kind=calendar&collection=calendar&{query}"))).Code);
    }

    [Theory, InlineData("?limit=1", false), InlineData("?colour=red", true), InlineData("?limit=1&limit=2", true)]
    public void Rollout_skips_only_a_request_with_a_refused_parameter(string query, bool isSkipped)
    {
        var known = Routes.Single(route => NameOf(route.Endpoint) == "getItems").Endpoint.Metadata.GetRequiredMetadata<KnownParameters>();
        var http = new DefaultHttpContext { Request = { QueryString = new QueryString(query) } };
        var trial = new RequestTrial(DateTimeOffset.UnixEpoch, new RequestId(Guid.NewGuid()), () => { });

        RequestTrial.Current = trial;
        var refusal = Record.Exception(() => known.Check(http.Request.Query));
        RequestTrial.Current = null;

        Assert.Equal((isSkipped, isSkipped), (refusal is not null, trial.Stopped is { Change: null }));
    }

    private static string NameOf(RouteEndpoint endpoint) => endpoint.Metadata.GetRequiredMetadata<IEndpointNameMetadata>().EndpointName;

    private async Task<JsonNode> ReadAsync() => (await new Phone(host.Address, SubscriberId.Parse("nobody"), null).GetAsync("/api/v1/openapi.json")).Ok();
}

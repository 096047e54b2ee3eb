using System.Net.Http.Headers;
using System.Text;
using System.Text.Json;
using OrleansPim.Client.Administration;
using OrleansPim.Tests.Cli;

namespace OrleansPim.Tests.Silo.AdminApi.Carrier;

/// <summary>A program of the carrier, with the token and the share that <c>pim</c> gives it.</summary>
internal sealed class Billing(HttpClient http, string token) : IDisposable
{
    public string Token => token;

    public CarrierClient Api { get; } = new(http, token);

    public static async Task<Billing> AddAsync(RunningNode node, string name, int share)
    {
        var billing = new Billing(node.NewAdministrationClient(withToken: false), await AddTokenAsync(node, name, "program"));
        (await CommandLine.RunAsync(node, "operator", "grant", name, "--accounts", $"{share}")).Succeeded();
        return billing;
    }

    public static async Task<string> AddTokenAsync(RunningNode node, string name, string role)
    {
        var added = await CommandLine.RunAsync(node, "operator", "add", name, "--role", role, "--json");
        added.Succeeded();
        return JsonElement.Parse(added.Output).GetProperty("token").GetString()!;
    }

    public async Task<(int Status, string Text)> SendAsync(string method, string path, string? body = null)
    {
        using var request = new HttpRequestMessage(new HttpMethod(method), new Uri($"/admin/{path}", UriKind.Relative));
        request.Headers.Authorization = new AuthenticationHeaderValue("Bearer", token);
        request.Content = body is null ? null : new StringContent(body, Encoding.UTF8, "application/json");
        using var response = await http.SendAsync(request, TestContext.Current.CancellationToken);
        return ((int)response.StatusCode, await response.Content.ReadAsStringAsync(TestContext.Current.CancellationToken));
    }

    public void Dispose() => http.Dispose();
}

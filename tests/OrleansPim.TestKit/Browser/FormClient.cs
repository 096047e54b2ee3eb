using System.Net;
using System.Text.RegularExpressions;

namespace OrleansPim.TestKit.Browser;

/// <summary>A browser without eyes: it keeps cookies, follows redirects, and sends forms as they stand on a page.</summary>
internal sealed class FormClient(Uri site, bool keepsCookies = true) : IDisposable
{
    /// <summary>For what is no page, and for headers that all requests have.</summary>
    public HttpClient Http { get; } = new(new SocketsHttpHandler { UseCookies = keepsCookies })
    {
        BaseAddress = site,
        DefaultRequestHeaders = { { "Accept", "text/html" } },
    };

    public Task<WebPage> GetAsync(string address) => ReadAsync(Http.GetAsync(address));

    /// <summary>Follows the first link whose text begins so.</summary>
    public Task<WebPage> FollowAsync(WebPage page, string link) => GetAsync(page.Link(link));

    /// <summary>Presses the first button whose text begins so.</summary>
    /// <param name="page">Where it stands.</param>
    /// <param name="button">Its text.</param>
    /// <param name="typed">In the place of what the fields of these names have; <see langword="null"/> to send none.</param>
    public Task<WebPage> PressAsync(WebPage page, string button, params (string Name, string? Value)[] typed)
    {
        var (action, isPost, fields) = page.Form(button);
        (string Name, string Value)[] all = [.. fields.Where(field => typed.All(other => other.Name != field.Name)), .. typed.Where(field => field.Value is not null)!];
        return isPost ? PostAsync(action, all) : GetAsync($"{action}?{string.Join('&', all.Select(field => $"{field.Name}={Uri.EscapeDataString(field.Value)}"))}");
    }

    public Task<WebPage> PostAsync(string address, params (string Name, string Value)[] fields) =>
        PostAsync(address, new FormUrlEncodedContent(fields.Select(field => KeyValuePair.Create(field.Name, field.Value))));

    public Task<WebPage> PostAsync(string address, HttpContent content) => ReadAsync(Http.PostAsync(address, content));

    /// <summary>Signs in at a gateway.</summary>
    public async Task<WebPage> SignInAsync(string user, string password) => await PressAsync(await GetAsync("/sign-in"), "Sign in", ("user", user), ("password", password));

    public void Dispose() => Http.Dispose();

    private static async Task<WebPage> ReadAsync(Task<HttpResponseMessage> answer)
    {
        using var response = await answer;
        var headers = response.Headers.Concat(response.Content.Headers).ToDictionary(header => header.Key, header => string.Join(", ", header.Value), StringComparer.OrdinalIgnoreCase);
        return new WebPage((int)response.StatusCode, response.RequestMessage!.RequestUri!.PathAndQuery, headers, await response.Content.ReadAsStringAsync());
    }
}

/// <summary>A page as it came. It reads the HTML that our components write, in which every value is quoted and every sign escaped, and no other.</summary>
internal sealed partial record WebPage(int Status, string Address, IReadOnlyDictionary<string, string> Headers, string Html)
{
    /// <summary>The words of its content, with single spaces.</summary>
    public string Text => TextOf(Main.Length > 0 ? Main : Html);

    /// <summary>The words of the message at its top; empty if it has none.</summary>
    public string Notice => TextOf(Elements(Html, "section").FirstOrDefault(section => section["id"] is "done" or "wrong")?.Inner ?? string.Empty);

    private string Main => Elements(Html, "main").FirstOrDefault()?.Inner ?? string.Empty;

    /// <summary>The address of the first link whose text begins so, in the content or else around it.</summary>
    public string Link(string text) => Elements(Main + Html, "a").FirstOrDefault(link => link.Says(text))?["href"] ?? throw Missing(text);

    /// <summary>Whether the page has a button whose text begins so.</summary>
    public bool HasButton(string button) => Elements(Html, "button").Any(one => one.Says(button));

    /// <summary>What the first button whose text begins so would send.</summary>
    public (string Action, bool IsPost, IReadOnlyList<(string Name, string Value)> Fields) Form(string button)
    {
        var form = Elements(Main + Html, "form").FirstOrDefault(one => Elements(one.Inner, "button").Any(other => other.Says(button))) ?? throw Missing(button);
        var pressed = Elements(form.Inner, "button").First(one => one.Says(button));
        var inputs = Input().Matches(form.Inner).Select(match => new Element(match.Value, string.Empty))
            .Where(input => input["type"] is not ("checkbox" or "radio") || input["checked"] is not null)
            .Select(input => (input["name"], input["value"] ?? (input["type"] == "checkbox" ? "on" : string.Empty)));
        var areas = Elements(form.Inner, "textarea").Select(area => (area["name"], WebUtility.HtmlDecode(area.Inner.StartsWith('\n') ? area.Inner[1..] : area.Inner).ReplaceLineEndings("\r\n")));
        var lists = Elements(form.Inner, "select").Select(list => (list["name"], Elements(list.Inner, "option").OrderBy(option => option["selected"] is null).Select(option => option["value"] ?? TextOf(option.Inner)).FirstOrDefault(string.Empty)));
        var fields = inputs.Concat(areas).Concat(lists).Append((pressed["name"], pressed["value"] ?? string.Empty)).Where(field => field.Item1 is not null);
        return (pressed["formaction"] ?? form["action"] ?? Address, (pressed["formmethod"] ?? form["method"]) == "post", [.. fields!]);
    }

    private static string TextOf(string html) => Spaces().Replace(WebUtility.HtmlDecode(Tag().Replace(InlineTag().Replace(html, string.Empty), " ")), " ").Trim();

    private static IEnumerable<Element> Elements(string html, string name) =>
        Regex.Matches(html, $@"(<{name}(?: [^>]*)?>)(.*?)</{name}>", RegexOptions.Singleline).Select(match => new Element(match.Groups[1].Value, match.Groups[2].Value));

    private InvalidOperationException Missing(string text) => new($"There is no \"{text}\" on {Address} ({Status}):\n{Text}");

    [GeneratedRegex("<input [^>]*>")]
    private static partial Regex Input();

    [GeneratedRegex("</?(?:strong|a|time|span|wbr)(?: [^>]*)?>")]
    private static partial Regex InlineTag();

    [GeneratedRegex("<[^>]*>")]
    private static partial Regex Tag();

    [GeneratedRegex(@"\s+")]
    private static partial Regex Spaces();

    [GeneratedRegex(""" ([\w-]+)(?:="([^"]*)")?""")]
    private static partial Regex Attribute();

    private sealed record Element(string Start, string Inner)
    {
        public string? this[string attribute] =>
            Attribute().Matches(Start).FirstOrDefault(match => match.Groups[1].Value == attribute) is { } found ? WebUtility.HtmlDecode(found.Groups[2].Value) : null;

        public bool Says(string text) => TextOf(Inner).StartsWith(text, StringComparison.Ordinal);
    }
}

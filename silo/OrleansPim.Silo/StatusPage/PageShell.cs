using System.Security.Cryptography;
using System.Text;
using OrleansPim.Pages;

namespace OrleansPim.Silo.StatusPage;

/// <summary>The layout of the status and runbook pages: head, style, script and content security policy.</summary>
internal static class PageShell
{
    private static readonly string Style = Stylesheet.Text + Read("status.css");
    private static readonly string Script = Read("status.js");

    /// <summary>
    /// Allows only the embedded style and script, by their hashes, and requests to this node. So content that is injected into a
    /// page cannot run.
    /// </summary>
    public static string ContentSecurityPolicy { get; } = $"default-src 'none'; style-src '{Hash(Style)}'; script-src '{Hash(Script)}'; "
        + "connect-src 'self'; img-src data:; base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

    /// <summary>A page.</summary>
    /// <param name="title">For the browser's tab.</param>
    /// <param name="content">The page's body.</param>
    public static Markup Of(string title, Markup content) => Markup.Of($"""
        <!DOCTYPE html>
        <html lang="en">
        <head>
        <meta charset="utf-8">
        <meta name="viewport" content="width=device-width, initial-scale=1">
        <meta name="color-scheme" content="light dark">
        <title>{title}</title>
        <link rel="icon" href="data:,">
        <style>{new Markup(Style)}</style>
        </head>
        <body>
        {content}
        <script>{new Markup(Script)}</script>
        </body>
        </html>

        """);

    /// <summary>The logo and the name, as the portal and the support desk show them.</summary>
    public static Markup Brand(string name) => Markup.Of($"""
        <span class="brand"><svg width="24" height="24" viewBox="0 0 24 24" aria-hidden="true">
        <path d="M3.5 4v5h5M4 9a8.7 8.7 0 1 1-.7 4.5M12 7.5V12l3 2"/></svg>{name}</span>
        """);

    private static string Read(string name)
    {
        using var reader = new StreamReader(typeof(PageShell).Assembly.GetManifestResourceStream(name)!);
        return reader.ReadToEnd();
    }

    private static string Hash(string text) => $"sha256-{Convert.ToBase64String(SHA256.HashData(Encoding.UTF8.GetBytes(text)))}";
}

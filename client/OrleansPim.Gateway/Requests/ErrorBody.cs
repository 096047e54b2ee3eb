using System.Security;
using System.Text;
using OrleansPim.Gateway.Requests.Xml;

namespace OrleansPim.Gateway.Requests;

/// <summary>Writes the answer to a request that was refused: the precondition in XML where there is one, otherwise a line of text.</summary>
internal static class ErrorBody
{
    public static async Task WriteAsync(HttpContext http, HttpRefusal refusal)
    {
        var response = http.Response;
        response.StatusCode = refusal.Status;
        if (refusal.Precondition is not { } precondition || IsForNextcloud(http))
        {
            await WriteTextAsync(http, refusal.Message);
            return;
        }
        response.ContentType = "application/xml; charset=utf-8";
        var output = new Utf8XmlWriter(response.BodyWriter);
        output.Raw("<?xml version=\"1.0\" encoding=\"utf-8\"?>\n"u8);
        Write(output, precondition, XmlNamespaces.Declarations, refusal.Message);
        await output.FlushAsync(http.RequestAborted);
    }

    public static Task WriteTextAsync(HttpContext http, string message)
    {
        var isXml = IsForNextcloud(http);
        var body = Encoding.UTF8.GetBytes(isXml
            ? $"<d:error xmlns:d=\"DAV:\" xmlns:s=\"http://sabredav.org/ns\"><s:message>{SecurityElement.Escape(message)}</s:message></d:error>\n"
            : message + "\n");
        http.Response.ContentType = isXml ? "application/xml; charset=utf-8" : "text/plain; charset=utf-8";
        http.Response.ContentLength = body.Length;
        return http.Response.Body.WriteAsync(body, http.RequestAborted).AsTask();
    }

    /// <summary>Writes the element into a larger answer whose root binds the prefixes.</summary>
    public static void WriteElement(Utf8XmlWriter output, Precondition precondition) => Write(output, precondition, default, message: null);

    // Nextcloud's apps display an error message only if it has the XML format of sabre/dav.
    private static bool IsForNextcloud(HttpContext http) => http.Response.StatusCode >= 400 && http.Request.Path.StartsWithSegments("/remote.php");

    private static void Write(Utf8XmlWriter output, Precondition precondition, ReadOnlySpan<byte> declarations, string? message)
    {
        output.Raw("<d:error"u8);
        output.Raw(declarations);
        output.Raw("><"u8);
        output.OpenName(precondition.Name);
        if (precondition.Href is null && message is null)
        {
            output.Raw("/></d:error>"u8);
            return;
        }

        // The human-readable message goes inside the precondition element, because a sibling element breaks some clients' parsers.
        output.Raw(">"u8);
        if (precondition.Href is null)
        {
            output.Text(message!);
        }
        else
        {
            output.Raw("<d:href>"u8);
            output.Text(precondition.Href);
            output.Raw("</d:href>"u8);
        }

        output.Raw("</"u8);
        output.QualifiedName(precondition.Name);
        output.Raw("></d:error>"u8);
    }
}

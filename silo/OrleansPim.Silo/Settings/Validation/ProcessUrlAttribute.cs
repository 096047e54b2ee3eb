using System.ComponentModel.DataAnnotations;

namespace OrleansPim.Silo.Settings.Validation;

/// <summary>Accepts where another process answers: <c>http://HOST:PORT</c> or <c>https://HOST:PORT</c>, and nothing after the port. It may be left out.</summary>
[AttributeUsage(AttributeTargets.Property)]
internal sealed class ProcessUrlAttribute : ValidationAttribute
{
    /// <inheritdoc/>
    public override bool IsValid(object? value) => value is null or ""
        || (value is string text
            && Uri.TryCreate(text, UriKind.Absolute, out var url)
            && url is { Scheme: "http" or "https", PathAndQuery: "/", Fragment: "", UserInfo: "" });
}

namespace OrleansPim.Pages;

/// <summary>The account for which a page's forms were rendered. Each form submits it, because another account may be signed in by then.</summary>
/// <param name="Id">The account's id; <see langword="null"/> on a page that needs no sign-in.</param>
public sealed record FormAccount(string? Id)
{
    /// <summary>The name of the form field that carries the id.</summary>
    public const string Field = "account";
}

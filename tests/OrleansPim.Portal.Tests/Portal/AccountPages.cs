using System.Text.RegularExpressions;
using OrleansPim.TestKit.Browser;
using OrleansPim.TestKit.Phones;

namespace OrleansPim.Tests.Portal;

/// <summary>The tests that share one <see cref="AccountHost"/>, one after the other, since they move its clock.</summary>
[CollectionDefinition(nameof(AccountPages))]
public sealed partial class AccountPages : ICollectionFixture<AccountHost>
{
    /// <summary>The password that a page shows.</summary>
    internal static string PasswordOn(WebPage page) => Assert.Single(Password().Matches(page.Text)).Groups[1].Value;

    /// <summary>Whether a phone is let in.</summary>
    internal static async Task<bool> WorksAsync(Phone phone) => (await phone.SendAsync("PROPFIND", phone.Contacts, (string?)null, ("Depth", "0"))).Code switch
    {
        207 => true,
        401 => false,
        var other => throw new InvalidOperationException($"The phone got {other}."),
    };

    [GeneratedRegex("Password ([0-9a-z]{32}) ")]
    private static partial Regex Password();
}

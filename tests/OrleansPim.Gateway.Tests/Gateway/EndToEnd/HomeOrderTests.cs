namespace OrleansPim.Tests.Gateway.EndToEnd;

/// <summary>Goal: a client that shows only the first address book shows the default one. Method: address books whose names sort before it.</summary>
[Collection(nameof(GatewayTests))]
public sealed class HomeOrderTests(GatewayHost host)
{
    [Fact]
    public async Task Default_address_book_is_the_first_of_its_home()
    {
        var phone = await host.NewPhoneAsync();
        var home = phone.Contacts[..^"contacts/".Length];
        foreach (var name in (string[])["3f2c9d1e-5b7a-4c11-9e0d-7a6b5c4d3e2f", "Club", "work"])
            Assert.Equal(201, (await phone.SendAsync("MKCOL", $"{home}{name}/")).Code);

        var listed = (await phone.PropfindAsync(home, 1, "<resourcetype/>")).Hrefs;

        Assert.Equal((5, home, phone.Contacts), (listed.Count, listed[0], listed[1]));
    }
}

using OrleansPim.Silo.Settings;

namespace OrleansPim.Silo.Hosting;

/// <summary>Lets a single node start although another program listens on one of its default ports.</summary>
/// <remarks>Only default ports are changed, because clients rely on a port that was configured explicitly.</remarks>
internal static class SparePorts
{
    // Phones keep the address, so the next start should choose the same port again, not just any free one.
    private const int Step = 10;
    private const int Tries = 20;

    /// <summary>Sets another port in the place of each default one that is taken.</summary>
    /// <param name="configuration">The settings, before they are read.</param>
    /// <returns>One notice for the operator per changed port.</returns>
    public static IEnumerable<string> Apply(IConfiguration configuration)
    {
        if (configuration[$"{NodeOptions.Section}:Role"] is { Length: > 0 } role && !role.Equals(nameof(NodeRole.All), StringComparison.OrdinalIgnoreCase))
            yield break;
        foreach (var (setting, format, usual) in Defaults())
        {
            if (configuration[setting] is not null || !ListenPort.IsTaken(usual) || FindFree(usual) is not { } spare)
                continue;
            configuration[setting] = format.Replace("*", $"{spare}", StringComparison.Ordinal);
            yield return $"Port {usual} is in use by another program: {setting} is {configuration[setting]} for this run.";
        }
    }

    private static IEnumerable<(string Setting, string Format, int Port)> Defaults()
    {
        const string Url = "http://127.0.0.1:*";
        var silo = new SiloEndpointOptions();
        yield return ($"{GatewayEndpointOptions.Section}:Url", Url, new Uri(new GatewayEndpointOptions().Url).Port);
        yield return ($"{AdministrationOptions.Section}:Url", Url, new Uri(new AdministrationOptions().Url).Port);
        yield return ($"{SiloEndpointOptions.Section}:Port", "*", silo.Port);
        yield return ($"{SiloEndpointOptions.Section}:GatewayPort", "*", silo.GatewayPort);
    }

    private static int? FindFree(int usual)
    {
        for (var port = usual + Step; port <= usual + (Step * Tries); port += Step)
        {
            if (!ListenPort.IsTaken(port))
                return port;
        }

        return null;
    }
}

using System.Collections;
using System.Globalization;
using OrleansPim.Silo.Settings;

namespace OrleansPim.Silo.AdminApi.Debugging;

/// <summary>Lists the effective settings, defaults included. Only numbers, switches, durations and the texts named here show their values.</summary>
/// <remarks>It walks the options and not the configuration, so environment variables and unknown names never appear. A new text setting is hidden.</remarks>
internal static class RedactedSettings
{
    private const string Hidden = "(hidden)";

    private static readonly string[] Shown =
    [
        "Pim:Cluster:Id", "Pim:Silo:Address", "Pim:Traces:Protocol", "Pim:Faults:Environment", "Pim:Standby:Name",
        ":S3:Region", ":S3:Bucket", ":Azure:Container",
    ];

    /// <summary>Of these, only the scheme, host and port are shown.</summary>
    private static readonly string[] Urls = [":Url", ":PagesUrl", ":Endpoint", ":ContainerUri", ":Issuer"];

    /// <summary>One line for each setting that has a value.</summary>
    public static string Describe(IConfiguration configuration, IEnumerable<SettingSection> sections) => string.Concat(sections
        .SelectMany(section => Walk(section.Path, configuration.GetSection(section.Path).Get(section.Options) ?? Activator.CreateInstance(section.Options)))
        .DistinctBy(setting => setting.Name).OrderBy(setting => setting.Name, StringComparer.Ordinal)
        .Select(setting => $"{setting.Name} = {setting.Value}\n"));

    private static IEnumerable<(string Name, string Value)> Walk(string name, object? value) => value switch
    {
        null or "" => [],
        bool or int or uint or long or double or Enum or TimeSpan => [(name, Convert.ToString(value, CultureInfo.InvariantCulture)!)],
        string or Uri => [(name, Show(name, $"{value}"))],
        IList list => list.Cast<object?>().SelectMany((item, index) => Walk($"{name}:{index}", item)),
        _ when value.GetType().Namespace?.StartsWith(nameof(OrleansPim), StringComparison.Ordinal) == true => value.GetType().GetProperties()
            .Where(property => property.GetSetMethod() is not null || property.PropertyType.IsAssignableTo(typeof(IEnumerable<object>)))
            .SelectMany(property => Walk($"{name}:{property.Name}", property.GetValue(value))),
        _ => [(name, Hidden)],
    };

    private static string Show(string name, string text)
    {
        bool IsIn(string[] endings) => endings.Any(ending => name.EndsWith(ending, StringComparison.Ordinal));
        if (IsIn(Shown) || name.Split(':') is ["Pim", "Regions", _, "Name"])
            return text;
        return IsIn(Urls) && Uri.TryCreate(text, UriKind.Absolute, out var url) && url.Scheme is "http" or "https" ? $"{url.Scheme}://{url.Authority}" : Hidden;
    }
}

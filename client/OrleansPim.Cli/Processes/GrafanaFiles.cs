namespace OrleansPim.Cli.Processes;

/// <summary>The provisioning files that give a Grafana the shipped dashboards and a local Prometheus as its data source.</summary>
/// <param name="folder">The folder for the files, and for Grafana's own data.</param>
internal sealed class GrafanaFiles(string folder)
{
    /// <summary>The address of a Grafana that was started with <see cref="Command"/>.</summary>
    public static Uri Address { get; } = new("http://127.0.0.1:3000/");

    /// <summary>The shell command that starts Grafana with these files.</summary>
    public string Command => $"grafana server --homepath /usr/share/grafana --config '{Configuration.Replace("'", "'\\''", StringComparison.Ordinal)}'";

    private string Configuration => Path.Combine(folder, "grafana.ini");

    /// <summary>Writes the files.</summary>
    public void Write(LocalPrometheus prometheus)
    {
        var (provisioning, dashboards) = (Path.Combine(folder, "provisioning"), Path.Combine(folder, "dashboards"));
        ShippedFiles.WriteDashboards(dashboards);
        WriteProvisioning(Path.Combine(provisioning, "datasources"), "datasources", new()
        {
            ["name"] = "OrleansPim",
            ["uid"] = "orleanspim",
            ["type"] = "prometheus",
            ["access"] = "proxy",
            ["url"] = prometheus.Address.GetLeftPart(UriPartial.Authority),
            ["isDefault"] = true,
            ["jsonData"] = new Dictionary<string, string> { ["timeInterval"] = $"{prometheus.IntervalSeconds}s" },
        });
        WriteProvisioning(Path.Combine(provisioning, "dashboards"), "providers", new()
        {
            ["name"] = "OrleansPim",
            ["folder"] = "OrleansPim",
            ["type"] = "file",
            ["options"] = new { Path = dashboards },
        });

        // In Grafana's INI format, triple quotes keep a # or ; in a path from starting a comment.
        File.WriteAllText(Configuration, $""""
            [paths]
            provisioning = """{provisioning}"""
            data = """{Path.Combine(folder, "data")}"""
            logs = """{Path.Combine(folder, "logs")}"""
            plugins = """{Path.Combine(folder, "plugins")}"""

            [server]
            http_addr = {Address.Host}
            http_port = {Address.Port}

            [auth.anonymous]
            enabled = true
            org_role = Viewer

            """");
    }

    private static void WriteProvisioning(string parent, string list, Dictionary<string, object> entry) =>
        ShippedFiles.WriteJson(Path.Combine(parent, "orleanspim.yaml"), new Dictionary<string, object> { ["apiVersion"] = 1, [list] = new[] { entry } });
}

namespace OrleansPim.Cli.Processes;

/// <summary>A Prometheus on the loopback address with the shipped rules, for a local cluster or for one drill.</summary>
/// <param name="Program">Its executable.</param>
/// <param name="Folder">The folder for its configuration, rules and data.</param>
/// <param name="Targets">The folder with the files of <see cref="ScrapeTarget.Write"/>. Prometheus follows changes to them.</param>
/// <param name="IntervalSeconds">The time between scrapes, and between evaluations of the rules.</param>
/// <param name="Port">The port of its API and web pages.</param>
internal sealed record LocalPrometheus(string Program, string Folder, string Targets, int IntervalSeconds, int Port)
{
    /// <summary>The message for a machine without Prometheus.</summary>
    public const string Missing = "prometheus is not on the PATH. Install it (apt install prometheus, brew install prometheus, "
        + "or https://prometheus.io/download/).";

    private const string Name = "prometheus";

    /// <summary>The address of its API and web pages.</summary>
    public Uri Address => new($"http://127.0.0.1:{Port}/");

    /// <summary>The admin address of the process that serves the alerts' runbooks; <see langword="null"/> for the rules' default.</summary>
    public Uri? RunbookServer { get; init; }

    private string Configuration => Path.Combine(Folder, "prometheus.yml");

    /// <summary>Finds the executable on the PATH.</summary>
    /// <returns><see langword="null"/> if Prometheus is not installed.</returns>
    public static string? Find(CliEnvironment environment) => environment.OnPath(Name).FirstOrDefault(File.Exists);

    /// <summary>Writes the configuration and the rules.</summary>
    public void WriteFiles()
    {
        Directory.CreateDirectory(Targets);
        ShippedFiles.WriteRules(Path.Combine(Folder, "rules"));
        string[] rules = ["rules/*.yaml"];
        string[] targets = [Path.Combine(Path.GetRelativePath(Folder, Targets), "*.json")];
        var labels = new Dictionary<string, string>();
        if (RunbookServer is not null)
            labels["runbook_base"] = new Uri(RunbookServer, "/runbooks").AbsoluteUri;
        ShippedFiles.WriteJson(Configuration, new
        {
            Global = new { ScrapeInterval = $"{IntervalSeconds}s", EvaluationInterval = $"{IntervalSeconds}s", ExternalLabels = labels },
            RuleFiles = rules,
            ScrapeConfigs = new[] { new { JobName = ScrapeTarget.NodeJob, FileSdConfigs = new[] { new { Files = targets, RefreshInterval = "30s" } } } },
        });
    }

    /// <summary>Its process, not yet started.</summary>
    public ClusterMember NewMember(string log) => new(
        Name,
        MemberKind.Prometheus,
        [
            Program, $"--config.file={Configuration}", $"--storage.tsdb.path={Path.Combine(Folder, "data")}", "--storage.tsdb.retention.size=1GB",
            $"--web.listen-address={Address.Authority}", $"--web.external-url={Address}", "--log.level=warn",
        ],
        [],
        log)
    {
        Address = Address,
    };
}

using System.Diagnostics;
using System.Runtime.InteropServices;
using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Microsoft.Extensions.Options;
using OrleansPim.Client.Administration;
using OrleansPim.Formats.Rfc5545ICalendar;
using OrleansPim.Replication.Regions;
using OrleansPim.Silo.Cluster;
using OrleansPim.Silo.Monitoring.Health;
using OrleansPim.Silo.Monitoring.Logs;
using OrleansPim.Silo.Rollouts;
using OrleansPim.Silo.Settings;
using OrleansPim.Silo.StatusPage;

namespace OrleansPim.Silo.AdminApi.Debugging;

/// <summary>Writes this process's part of a debug bundle. Secrets and subscriber data are removed here, so they never leave the process.</summary>
internal sealed class BundleFiles(IServiceProvider node, NodeSettings settings, IAdminListener listener, RecentLogs logs, TimeProvider time)
{
    /// <summary>Relaxed escaping is safe, because no browser renders these responses. Strict escaping would triple the size of metrics.</summary>
    public static readonly JsonSerializerOptions Json = new(JsonSerializerDefaults.Web) { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    // In characters. With their escapes, all files fit into ProcessDiagnostics.MaximumLength.
    private const int MetricsLimit = 700_000;
    private const int LogLimit = 400_000;
    private const int OtherLimit = 50_000;

    /// <summary>The string members of the status that come from the program, a host name or a region's marker.</summary>
    private static readonly HashSet<string> SafeMembers = ["kind", "stage", "incarnation", "host", "runbook", "alert", "urgency"];

    /// <summary>The files by name. A file that cannot be produced has the failure as its content.</summary>
    public async Task<IReadOnlyDictionary<string, string>> ReadAsync(CancellationToken cancellationToken)
    {
        var redactor = new TextRedactor([Environment.MachineName, .. settings.Node.Regions.Select(region => region.Name)]);
        var files = new Dictionary<string, string>();
        async Task AddAsync(string name, int limit, Func<Task<string>> read)
        {
            try
            {
                var text = await read();
                files[name] = text.Length <= limit ? text : $"{text[..(text.LastIndexOf('\n', limit) + 1)]}# Truncated from {text.Length} characters.\n";
            }
            catch (Exception exception) when (!cancellationToken.IsCancellationRequested)
            {
                files[name] = $"# Not available. {exception.GetType()}: {redactor.Redact(exception.Message)}\n";
            }
        }

        await AddAsync("process.txt", OtherLimit, () => Task.FromResult(DescribeProcess()));
        await AddAsync("status.json", OtherLimit, () => Task.FromResult(Serialize(ReadStatus(), redactor)));
        if (node.GetService<RolloutWatch>()?.Report() is { State: not RolloutState.None } rollout)
            await AddAsync("rollout.txt", OtherLimit, () => Task.FromResult(DescribeRollout(rollout, redactor)));
        await AddAsync("settings.txt", OtherLimit, () => Task.FromResult(DescribeSettings()));
        await AddAsync("metrics.txt", MetricsLimit, () => listener.ReadMetricsAsync(cancellationToken));
        await AddAsync("log.txt", int.MaxValue, () => Task.FromResult(logs.Render(redactor, LogLimit)));
        return files;
    }

    /// <summary>Serializes a report. Every string and every dictionary key is redacted, unless its member is known to be safe.</summary>
    public static string Serialize(object report, TextRedactor redactor) => JsonSerializer.Serialize(report, Redacting(redactor));

    private static JsonSerializerOptions Redacting(TextRedactor redactor) => new(Json)
    {
        WriteIndented = true,
        DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
        Converters = { new RedactedString(redactor) },
        TypeInfoResolver = new DefaultJsonTypeInfoResolver().WithAddedModifier(type =>
        {
            foreach (var member in type.Properties.Where(member => member.PropertyType == typeof(string) && SafeMembers.Contains(member.Name)))
                member.CustomConverter = JsonMetadataServices.StringConverter;
        }),
    };

    // Subscribers are only counted, never named. Problems are redacted, because one may quote a damaged record.
    private static string DescribeRollout(RolloutReport rollout, TextRedactor redactor) => FormattableString.Invariant($"""
        {rollout.Describe()}
        previous version: {rollout.Previous}
        started: {rollout.StartedAt:u}
        step: {rollout.Step} of {string.Join(", ", rollout.Steps.Select(step => FormattableString.Invariant($"{step} %")))}
        silos: {string.Join(", ", rollout.Silos.Select(silos => $"{silos.Value} of {silos.Key}"))}
        listed subscribers: {rollout.Subscribers.Count}
        damaged subscribers: {rollout.Damaged.Count}
        problems: {string.Join(' ', rollout.Problems.Select(redactor.Redact).DefaultIfEmpty("none"))}

        """);

    private object ReadStatus() => node.GetService<StatusReader>() is { } reader
        ? reader.Report()
        : new Dictionary<string, int> { ["silosConnected"] = node.GetRequiredService<SiloContact>().Count };

    private string DescribeSettings() => RedactedSettings.Describe(node.GetRequiredService<IConfiguration>(), node.GetServices<SettingSection>())
        + string.Concat(node.GetRequiredService<IOptionsMonitor<LoggerFilterOptions>>().CurrentValue.Rules.Where(rule => rule.LogLevel is not null)
            .Select(rule => $"Logging:{(rule.ProviderName is { } name ? $"{name}:" : "")}LogLevel:{rule.CategoryName ?? "Default"} = {rule.LogLevel}\n"));

    private string DescribeProcess()
    {
        using var process = Process.GetCurrentProcess();
        var obstacles = node.GetRequiredService<Readiness>().Obstacles();
        return FormattableString.Invariant($"""
            role: {settings.Node.Role}
            host: {Environment.MachineName}
            ready: {(obstacles.Count == 0 ? "yes" : $"no. {string.Join(' ', obstacles)}")}
            started: {process.StartTime.ToUniversalTime():u}
            clock: {time.GetUtcNow():u}
            version: {settings.Version}
            blob format: {RegionSet.NewestBlobFormat}
            time zone data: {ZoneDatabase.Current.Version}
            runtime: {RuntimeInformation.FrameworkDescription} on {RuntimeInformation.OSDescription}, {RuntimeInformation.ProcessArchitecture}
            cores: {Environment.ProcessorCount}
            working set: {Environment.WorkingSet >> 20} MiB
            heap: {GC.GetTotalMemory(forceFullCollection: false) >> 20} of {GC.GetGCMemoryInfo().TotalAvailableMemoryBytes >> 20} MiB

            """);
    }

    private sealed class RedactedString(TextRedactor redactor) : JsonConverter<string>
    {
        public override string Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) => throw new NotSupportedException();

        public override void Write(Utf8JsonWriter writer, string value, JsonSerializerOptions options) => writer.WriteStringValue(redactor.Redact(value));

        public override void WriteAsPropertyName(Utf8JsonWriter writer, string value, JsonSerializerOptions options) =>
            writer.WritePropertyName(redactor.Redact(value));
    }
}

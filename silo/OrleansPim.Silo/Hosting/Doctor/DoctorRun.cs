using System.Text.Json;
using System.Text.Json.Serialization;
using OrleansPim.Replication.Seals;
using OrleansPim.Silo.Runtime;
using OrleansPim.Silo.Settings;

namespace OrleansPim.Silo.Hosting.Doctor;

/// <summary><c>pim doctor</c>, and the same diagnosis for a process that refuses to start. It changes nothing.</summary>
internal sealed class DoctorRun(NodeSettings settings, RegionSurvey regions, VaultSurvey vault, IConfiguration configuration)
{
    private static readonly JsonSerializerOptions Json = new(JsonSerializerDefaults.Web)
    {
        WriteIndented = true,
        Converters = { new JsonStringEnumConverter(JsonNamingPolicy.CamelCase) },
    };

    private readonly KubernetesAdvice? _kubernetes = KubernetesAdvice.Find(configuration);

    /// <summary>Reads the vault, the data folder and the regions.</summary>
    public async Task<Situation> ObserveAsync(CancellationToken cancellationToken)
    {
        var backups = await vault.RunAsync(cancellationToken);
        return await regions.RunAsync(new FolderSurvey(settings, backups.Place), backups, cancellationToken);
    }

    /// <summary>Prints the verdict.</summary>
    /// <returns>The exit code, which is 0 only if nothing is lost.</returns>
    public async Task<int> RunAsync(TextWriter output, bool isJson, CancellationToken cancellationToken)
    {
        var verdict = Decide(await ObserveAsync(cancellationToken));
        await output.WriteLineAsync(isJson ? JsonSerializer.Serialize(verdict, Json) : verdict.ToText(), CancellationToken.None);
        return (int)(verdict.Kind == VerdictKind.Healthy ? NodeExitCode.Stopped : NodeExitCode.Failed);
    }

    /// <summary>Creates a refusal: its reason, and then the verdict.</summary>
    public StartRefusedException Refuse(string reason, Situation found, NodeExitCode exitCode = NodeExitCode.DataMissing) =>
        new(exitCode, $"{reason}{Environment.NewLine}{Environment.NewLine}{Decide(found).ToText()}") { HasVerdict = true };

    /// <summary>Adds the command of this diagnosis to a refusal that has advice of its own.</summary>
    public StartRefusedException Refer(StartRefusedException refusal)
    {
        var place = settings.Vault.Path.Length > 0 ? Path.GetFullPath(settings.Vault.Path) : null;
        var command = _kubernetes?.TranslateCommand("pim doctor") ?? CommandLines.Of(settings, place).Pim("doctor");
        string[] lines = [refusal.Message.TrimEnd(), "For the state of the regions, the data folder and the vault, run:", $"  {command}"];
        return new(refusal.ExitCode, string.Join(Environment.NewLine, lines), refusal.InnerException);
    }

    /// <inheritdoc cref="Refuse"/>
    public async Task<StartRefusedException> RefuseAsync(string reason, NodeExitCode exitCode, CancellationToken cancellationToken) =>
        Refuse(reason, await ObserveAsync(cancellationToken), exitCode);

    private Verdict Decide(Situation found)
    {
        var isVaultNamed = found.Vault is { Condition: not VaultCondition.Unnamed, Place.Length: > 0 };
        var lines = CommandLines.Of(settings, isVaultNamed ? found.Vault.Place : null);
        return _kubernetes is null ? Triage.Decide(found, lines) : _kubernetes.Decide(found, lines);
    }
}

/// <summary>Adds the diagnosis.</summary>
internal static class DoctorServiceCollectionExtensions
{
    /// <summary>Call it after the regions are added: the role <see cref="NodeRole.Doctor"/> replaces their keys, so that it creates and demands none.</summary>
    public static void AddDoctor(this WebApplicationBuilder builder, NodeSettings settings)
    {
        builder.Services.AddSingleton<RegionSurvey>().AddSingleton<VaultSurvey>().AddSingleton<DoctorRun>();
        if (settings.Node.Role != NodeRole.Doctor)
            return;
        builder.Logging.ClearProviders();
        builder.Services.AddSingleton(new RecordSeals([]));
    }
}

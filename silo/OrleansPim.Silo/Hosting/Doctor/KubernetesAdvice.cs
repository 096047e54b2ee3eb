using OrleansPim.Silo.Runtime;

namespace OrleansPim.Silo.Hosting.Doctor;

/// <summary>Rewrites a <see cref="Verdict"/> for an operator whose deployment runs in Kubernetes. Pure.</summary>
/// <remarks>There, <c>k8s/scripts/pim.sh</c> runs each command as a job or in a pod, and supplies the locations and the recovery key.</remarks>
/// <param name="namespaceName">The namespace of the pod.</param>
internal sealed class KubernetesAdvice(string namespaceName)
{
    private const string Program = "pim ", Export = "export ", Unset = "unset ", KeyOption = " --recovery-key -";

    private const string NameVault = "Save a credential that can read and list the vault as ~/pim/reader/vault, and the recovery key as ~/pim/recovery-keys. "
        + "With kustomize, create the Secret orleanspim-vault-reader instead. Only if there never was a vault, set Pim__Vault__Enabled=false for the silos.";

    private string Script => $"{KubernetesScript.In(namespaceName)} ";

    /// <summary>Returns the advice for this process; <see langword="null"/> outside Kubernetes.</summary>
    public static KubernetesAdvice? Find(IConfiguration configuration) => KubernetesScript.FindNamespace(configuration) is { } name ? new(name) : null;

    /// <summary>Returns the verdict of <see cref="Triage"/>, with commands for the script.</summary>
    public Verdict Decide(Situation found, CommandLines lines)
    {
        var verdict = Triage.Decide(found, lines with { Variables = null, HasNodeSettings = true });
        var steps = AddKeyRestore(verdict, found).Select(step => Translate(step, verdict.Kind));

        // A job has no data folder that could remember a deployment, so only the vault can tell a loss from a new start.
        var mayHideLoss = verdict.Kind == VerdictKind.NoDeployment && found.Vault.Condition == VaultCondition.Unnamed;
        var safer = mayHideLoss ? $"If it has ever stored data, first check again with the vault. {NameVault}" : verdict.Safer;
        var omitted = IsCluster(found) ? Observations.Of(found.Folder) : null;
        return verdict with
        {
            Observations = [.. verdict.Observations.Where(line => line != omitted)],
            Steps = [.. steps],
            Safer = safer is null ? null : TranslateText(safer),
            Loss = TranslateText(verdict.Loss),
        };
    }

    /// <summary>Rewrites one command of <c>pim</c>.</summary>
    public string TranslateCommand(string command) => Script + command[Program.Length..].Replace(KeyOption, string.Empty, StringComparison.Ordinal);

    private static bool IsCluster(Situation found) => found.Regions.All(region => region.Place is null);

    // A cluster that was lost with its Secrets has no keys for the silos, and a restore leaves them only in its own pod.
    private static IEnumerable<Step> AddKeyRestore(Verdict verdict, Situation found)
    {
        var lacksKeys = IsCluster(found) && !found.HasKeysInSettings && found.Vault.HasRecoveryKey;
        if (!lacksKeys || verdict.Kind is not (VerdictKind.FullRestore or VerdictKind.ResumeRestore))
            return verdict.Steps;
        return verdict.Steps.Prepend(new Step("The Secrets have no keys. Restore them from the vault:", "pim vault restore --keys"));
    }

    private Step Translate(Step step, VerdictKind kind) => step.Text switch
    {
        Triage.StopText => new("Stop the service. Do that in every cluster on these regions:", $"{Script}stop"),

        // The silos of this verdict take the quarantine while they wait, and are not ready before it.
        Triage.StartText when kind == VerdictKind.Quarantine => new("Start the service, unless it runs:", $"{Script}start --no-wait"),
        _ when kind == VerdictKind.NoDeployment => TranslateCommands(step with { Text = "If it is new, run `pim init`. If all its data is lost, run:" }),
        Triage.StartText => new("Start the service, unless it runs:", $"{Script}start"),
        LossTexts.NameVault => new(NameVault),
        _ => TranslateCommands(step),
    };

    private Step TranslateCommands(Step step)
    {
        var sentences = new List<string> { TranslateText(step.Text) };
        var commands = new List<string>();
        foreach (var command in step.Commands)
        {
            if (command.StartsWith(Program, StringComparison.Ordinal))
                commands.Add(TranslateCommand(command));
            else if (command.StartsWith(Export, StringComparison.Ordinal))
                sentences.Add($"Change the values so that they give {command[Export.Length..]}, and run helm upgrade.");
            else if (command.StartsWith(Unset, StringComparison.Ordinal))
                sentences.Add($"Remove {command[Unset.Length..]} from the values, and run helm upgrade.");
            else
                sentences.Add($"In a pod with a shell and the node's volume, run: {command}");
        }

        return new Step(string.Join(' ', sentences), commands);
    }

    private string TranslateText(string text) => text
        .Replace($"`{Program}", $"`{Script}", StringComparison.Ordinal)
        .Replace(KeyOption, string.Empty, StringComparison.Ordinal);
}

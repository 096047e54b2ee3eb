using System.Globalization;
using System.Text.RegularExpressions;
using k8s.Models;
using OrleansPim.Silo.Settings;
using OrleansPim.Tests.Tidy;
using OrleansPim.Vault.Packs;

namespace OrleansPim.Tests.Kubernetes;

/// <summary>Goal: the manifests have the documented size, and that size carries the documented load. Method: read the tables of the docs.</summary>
public sealed class SizingTests
{
    private const string Subscribers = "100,000";
    private const string Planning = "docs/operate/capacity-planning.md";
    private const string Page = "docs/deploy/kubernetes.md";
    private const string Vault = "orleanspim-vault", Restore = "orleanspim-vault-restore", Pruner = "orleanspim-vault-pruner";
    private const string Size = @"([\d.]+) (bytes|[KMGT]i?B)";
    private const int PeakFactor = 4, MergeFactor = 2, ChunkLength = 1 << 20;

    /// <summary>The part of a container's memory limit that the runtime gives to the heap.</summary>
    private const decimal HeapShare = 0.75m;

    private static decimal Count => Number(Subscribers);

    private static decimal Photos => Bytes(Regex.Match(Planned("photos, in each region and the vault"), Size));

    // Full packs, and the last pack of each backup run in a year.
    private static decimal Packs => ((Photos + Bytes(Regex.Match(Planned("vault, without photos"), Size))) / PackWriter.FullLength)
        + (decimal)(TimeSpan.FromDays(365) / new VaultOptions().Interval);

    [Fact]
    public void Page_lists_the_requests_and_limits_of_every_container()
    {
        var expected = Manifests.Pods.SelectMany(pod => pod.Value.Spec.Containers.Concat(pod.Value.Spec.InitContainers ?? []).Select(container =>
            $"| `{pod.Key}` | {container.Name} | {container.Resources.Requests["cpu"]} | {container.Resources.Requests["memory"]} "
            + $"| {container.Resources.Limits["memory"]} |"));
        var page = Repository.Read(Page);

        Assert.Contains($"sized for **{Subscribers} subscribers**", page, StringComparison.Ordinal);
        Assert.Equal(
            expected.Order(StringComparer.Ordinal),
            page.Split('\n').Where(line => line.StartsWith("| `orleanspim-", StringComparison.Ordinal)).Order(StringComparer.Ordinal));
    }

    [Theory, InlineData("silo"), InlineData("gateway")]
    public void Deployment_has_a_processor_count_that_does_not_depend_on_the_machine(string role) => Assert.Contains(
        $"`DOTNET_PROCESSOR_COUNT={PodSettings.Of($"orleanspim-{role}")["DOTNET_PROCESSOR_COUNT"]}`", Repository.Read(Page), StringComparison.Ordinal);

    [Theory, InlineData("silo"), InlineData("gateway")]
    public void Deployment_has_the_size_that_capacity_planning_gives(string role)
    {
        var deployment = Manifests.Named<V1Deployment>($"orleanspim-{role}").Spec;
        var resources = Assert.Single(deployment.Template.Spec.Containers).Resources;
        var (cores, gibibytes) = (resources.Requests["cpu"].ToDecimal(), resources.Limits["memory"].ToDecimal() / (1 << 30));

        Assert.Equal($"{deployment.Replicas}", Planned($"{role}s"));
        Assert.Equal(string.Create(CultureInfo.InvariantCulture, $"{cores:0.#} cores, {gibibytes:0.#} GiB"), Planned($"CPU and memory of each {role}"));
    }

    [Fact]
    public void Silos_carry_the_peak_load_with_one_of_them_down()
    {
        var silos = Manifests.Named<V1Deployment>("orleanspim-silo").Spec;
        var milliseconds = (Number(Planned("average polls a second")) * Measured("poll"))
            + (Number(Planned("average changes and last-use records a second")) * Measured("PUT"));

        var cores = (silos.Replicas!.Value - 1) * silos.Template.Spec.Containers[0].Resources.Requests["cpu"].ToDecimal();

        Assert.InRange(PeakFactor * milliseconds / 1000, cores / 4, cores);
    }

    [Theory, InlineData(Vault), InlineData(Restore), InlineData(Pruner)]
    public void Pod_has_the_memory_that_capacity_planning_gives_for_the_workload_with_its_photos(string pod)
    {
        var resources = Assert.Single(Manifests.Pods[pod].Spec.Containers).Resources;
        var dayListing = Packs / 365 * Stated("one day's listing: # for each pack");
        var planned = pod switch
        {
            Vault => Stated("Plan for # plus") + (Count * Stated("plus # for each subscriber, which")) + dayListing,
            Restore => Stated("heap of # for each process") + (Count * Stated("plus # for each subscriber's key")) + dayListing,
            _ => Stated("heap of # plus") + (Count * Stated("plus # for each subscriber, and scratch")) + dayListing,
        };

        Assert.InRange(resources.Requests["memory"].ToDecimal(), planned, 2 * planned);
        Assert.InRange(planned, 0, HeapShare * resources.Limits["memory"].ToDecimal());
    }

    [Theory, InlineData(Vault), InlineData(Restore), InlineData(Pruner)]
    public void Scratch_space_has_the_size_that_capacity_planning_gives_and_the_scheduler_reserves_it(string pod)
    {
        var spec = Manifests.Pods[pod].Spec;
        var mount = Assert.Single(spec.Containers).VolumeMounts.Single(mount => mount.MountPath == PodSettings.Of(pod)["Pim__Vault__ScratchPath"]);
        var volume = spec.Volumes.Single(volume => volume.Name == mount.Name).EmptyDir;
        var shards = Manifests.Named<V1CronJob>(Restore).Spec.JobTemplate.Spec.Completions!.Value;
        var planned = pod switch
        {
            Vault => (MergeFactor * Count * Stated("no run yet | # |"))
                + (Photos / ChunkLength * Stated("scratch space: # for each content chunk")) + (Packs * Stated("content chunk, and # for each pack")),
            Restore => (MergeFactor * Count / shards * Stated("# for a year without runs")) + (Packs * Stated("scratch space of # for each pack")),
            _ => Stated("scratch space of # plus") + (Count * Stated("plus # for each subscriber (both computed, merges included)")),
        };

        Assert.Null(volume.Medium);
        Assert.InRange(planned, 0, volume.SizeLimit.ToDecimal());
        Assert.Equal(volume.SizeLimit.ToDecimal(), spec.Containers[0].Resources.Requests["ephemeral-storage"].ToDecimal());
        var user = pod == Restore ? "each restore shard" : "the vault process and the pruner";
        Assert.Contains($"{volume.SizeLimit} for {user}", Text(Page), StringComparison.Ordinal);
    }

    [Fact]
    public void Restore_has_one_index_for_each_shard_and_the_cores_that_the_estimate_assumes()
    {
        var job = Manifests.Named<V1CronJob>("orleanspim-vault-restore").Spec.JobTemplate.Spec;
        var cores = Math.Min(job.Parallelism!.Value, job.Completions!.Value) * job.Template.Spec.Containers[0].Resources.Requests["cpu"].ToDecimal();

        Assert.Equal("Indexed", job.CompletionMode);
        Assert.Equal($"{PodSettings.ShardIndex}/{job.Completions}", PodSettings.Of("orleanspim-vault-restore")["Pim__Restore__Shard"]);
        Assert.Equal(cores, Number(PodSettings.Of("orleanspim-vault")["Pim__Vault__RestoreCores"]));
    }

    [Fact]
    public void Page_names_the_cores_that_a_restore_needs_beside_the_service()
    {
        var job = Manifests.Named<V1CronJob>("orleanspim-vault-restore").Spec.JobTemplate.Spec;
        var cores = (job.Parallelism * Cores(job.Template)) + Manifests.Of<V1Deployment>().Sum(one => one.Spec.Replicas * Cores(one.Spec.Template));

        Assert.Contains(string.Create(CultureInfo.InvariantCulture, $"plan {cores:0.#} cores"), Text(Page), StringComparison.Ordinal);

        static decimal Cores(V1PodTemplateSpec pod) => pod.Spec.Containers.Sum(container => container.Resources.Requests["cpu"].ToDecimal());
    }

    // The size that stands in the place of # in the section on the vault's memory.
    private static decimal Stated(string phrase) => Bytes(Assert.Single(Regex.Matches(
        Text(Planning).Split("## Vault memory")[1].Split(" ## ")[0], string.Join(Size, phrase.Split('#').Select(Regex.Escape)))));

    private static decimal Bytes(Match size)
    {
        var unit = size.Groups[2].Value;
        return Number(size.Groups[1].Value) * (decimal)Math.Pow(unit[1] == 'i' ? 1024 : 1000, "bKMGT".IndexOf(unit[0], StringComparison.Ordinal));
    }

    private static string Text(string page) => string.Join(' ', Repository.Read(page).Split([' ', '\n'], StringSplitOptions.RemoveEmptyEntries));

    private static string Planned(string row) =>
        Row(Planning, "## Sizing examples", row)[Array.IndexOf(Row(Planning, "## Sizing examples", "subscribers"), Subscribers)];

    // The CPU time of one request, in milliseconds.
    private static decimal Measured(string request) => Number(Row("docs/reference/performance.md", "## Polling phones", request)[^1].Split(' ')[0]);

    private static decimal Number(string text) => decimal.Parse(text, CultureInfo.InvariantCulture);

    private static string[] Row(string page, string heading, string name) => Repository.Read(page).Split('\n').SkipWhile(line => line != heading)
        .First(line => line.StartsWith($"| {name} |", StringComparison.Ordinal))
        .Split('|', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);
}

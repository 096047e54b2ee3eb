using OrleansPim.Benchmarks.Bill;
using OrleansPim.Benchmarks.Clusters;
using OrleansPim.Benchmarks.Commit;
using OrleansPim.Benchmarks.Commit.Bare;
using OrleansPim.Benchmarks.Dav;
using OrleansPim.Benchmarks.Disaster;
using OrleansPim.Benchmarks.GrainStorages;
using OrleansPim.Benchmarks.Growth;
using OrleansPim.Benchmarks.Homes;
using OrleansPim.Benchmarks.Invitations;
using OrleansPim.Benchmarks.Layers;
using OrleansPim.Benchmarks.Memory;
using OrleansPim.Benchmarks.Million;
using OrleansPim.Benchmarks.Nodes;
using OrleansPim.Benchmarks.Pages;
using OrleansPim.Benchmarks.Peers;
using OrleansPim.Benchmarks.Phones;
using OrleansPim.Benchmarks.Push;
using OrleansPim.Benchmarks.Rebuild;
using OrleansPim.Benchmarks.Recover;
using OrleansPim.Benchmarks.Scale;
using OrleansPim.Benchmarks.Subscribers;
using OrleansPim.Benchmarks.Uploads;
using OrleansPim.Benchmarks.Vaults;
using Spectre.Console;

// A table that goes into a file is as wide as it has to be.
if (!AnsiConsole.Profile.Out.IsTerminal)
    AnsiConsole.Profile.Width = 200;

// Each benchmark prints its figures and ratios side by side from one run; none of them passes or fails.
var benchmarks = new Dictionary<string, Func<CancellationToken, Task>>
{
    ["commit"] = CommitBenchmark.RunAsync,
    ["peers"] = PeersBenchmark.RunAsync,
    ["cluster"] = ClusterBenchmark.RunAsync,
    ["layers"] = LayersBenchmark.RunAsync,
    ["growth"] = GrowthBenchmark.RunAsync,
    ["census"] = CensusBenchmark.RunAsync,
    ["memory"] = MemoryBenchmark.RunAsync,
    ["dav"] = DavBenchmark.RunAsync,
    ["phones"] = stop => PhonesBenchmark.RunAsync(new PhonesOptions(), stop),
    ["homes"] = HomesBenchmark.RunAsync,
    ["kept-heads"] = KeptHeadsBenchmark.RunAsync,
    ["invitations"] = stop => InvitationsBenchmark.RunAsync([], stop),
    ["bill"] = stop => BillBenchmark.RunAsync(BillInputs.DefaultPath, stop),
    ["push"] = stop => PushBenchmark.RunAsync(PushBenchmark.Seconds, stop),
    ["subscriber"] = SubscriberBenchmark.RunAsync,
    ["uploads"] = stop => UploadsBenchmark.RunAsync(UploadsBenchmark.Mebibytes, stop),
    ["pages"] = PagesBenchmark.RunAsync,
    ["photo-pages"] = PhotoPagesBenchmark.RunAsync,
    ["going-back"] = GoingBackBenchmark.RunAsync,
    ["rebuild"] = RebuildBenchmark.RunAsync,
    ["provision"] = ProvisionBenchmark.RunAsync,
    ["scale"] = stop => ScaleBenchmark.RunAsync(ScaleBenchmark.Sizes, stop),
    ["recover"] = RecoverBenchmark.RunAsync,
    ["rto"] = stop => RtoBenchmark.RunAsync(RtoBenchmark.Subscribers, stop),
    ["disaster"] = stop => DisasterBenchmark.RunAsync([], stop),
    ["grain-storage"] = GrainStorageBenchmark.RunAsync,
    ["vault"] = stop => VaultBenchmark.RunAsync(VaultBenchmark.Subscribers, stop),
    ["vault-memory"] = stop => ScaleBenchmark.RunVaultAsync(ScaleBenchmark.Sizes[^1], stop),
};

// The commit benchmark has a second form: regions in Azurite or in SeaweedFS.
if (args is ["commit", "--store", "azurite" or "s3"])
{
    await (args[2] == "s3" ? CloudCommitBenchmark.RunOnS3Async(CancellationToken.None) : CloudCommitBenchmark.RunOnAzuriteAsync(CancellationToken.None));
    return 0;
}

// The second half of peers can run alone.
if (args is ["peers", "--failover"])
{
    await FailoverComparison.RunAsync(CancellationToken.None);
    return 0;
}

// The commit benchmark can also run beside another build.
if (args is ["commit", "--beside", var folder])
{
    await BuildComparison.RunAsync(folder, CancellationToken.None);
    return 0;
}

if (args is ["rebuild", "--beside", OtherNode.Plaintext])
{
    await RebuildBenchmark.CompareAsync(CancellationToken.None);
    return 0;
}

if (args is ["dav", "--beside", var other])
{
    await DavComparison.RunAsync(other, CancellationToken.None);
    return 0;
}

// That of the vault may have fewer subscribers.
if (args is ["vault", "--subscribers", var subscribers])
{
    await VaultBenchmark.RunAsync(int.Parse(subscribers, System.Globalization.CultureInfo.InvariantCulture), CancellationToken.None);
    return 0;
}

if (args is ["rto", "--subscribers", var recovered])
{
    await RtoBenchmark.RunAsync(int.Parse(recovered, System.Globalization.CultureInfo.InvariantCulture), CancellationToken.None);
    return 0;
}

if (args is ["vault-memory", "--subscribers", var backedUp])
{
    await ScaleBenchmark.RunVaultAsync(int.Parse(backedUp, System.Globalization.CultureInfo.InvariantCulture), CancellationToken.None);
    return 0;
}

// That of scale may have other sizes.
if (args is ["scale", "--subscribers", .. var sizes])
{
    await ScaleBenchmark.RunAsync([.. sizes.Select(size => int.Parse(size, System.Globalization.CultureInfo.InvariantCulture))], CancellationToken.None);
    return 0;
}

if (args is ["uploads", "--mebibytes", var mebibytes])
{
    await UploadsBenchmark.RunAsync(int.Parse(mebibytes, System.Globalization.CultureInfo.InvariantCulture), CancellationToken.None);
    return 0;
}

// That of push may be shorter.
if (args is ["push", "--seconds", var seconds])
{
    await PushBenchmark.RunAsync(int.Parse(seconds, System.Globalization.CultureInfo.InvariantCulture), CancellationToken.None);
    return 0;
}

// The bill may have other prices and another workload.
if (args is ["bill", "--inputs", var inputs])
    return await BillBenchmark.RunAsync(inputs, CancellationToken.None);

// The disaster may have another size, and runs its measured steps in this program again.
if (args is ["disaster", ['-', ..], ..])
    return await DisasterBenchmark.RunAsync(args[1..], CancellationToken.None);

if (args is [DisasterStep.Name, var step, var vault, var work, var count])
{
    await DisasterStep.RunAsync(step, vault, work, count, CancellationToken.None);
    return 0;
}

// It takes hours, so "all" leaves it out.
if (args is ["million", ..])
    return await MillionBenchmark.RunAsync(args[1..], CancellationToken.None);

if (args is ["invitations", ['-', ..], ..])
    return await InvitationsBenchmark.RunAsync(args[1..], CancellationToken.None);

// That of phones has options of its own.
if (args is ["phones", ['-', ..], ..])
{
    if (PhonesOptions.Parse(args[1..]) is not { } options)
    {
        AnsiConsole.WriteLine(PhonesOptions.Usage);
        return 2;
    }

    await PhonesBenchmark.RunAsync(options, CancellationToken.None);
    return 0;
}

// What the commit benchmark is compared with runs in a process of its own, which is this program again.
if (args is [BareNodeProgram.Name, var siloPort, var gatewayPort])
{
    await BareNodeProgram.RunAsync(siloPort, gatewayPort);
    return 0;
}

string[] chosen = args is [] or ["all"] ? [.. benchmarks.Keys] : args;
if (chosen.Except(benchmarks.Keys).ToList() is { Count: > 0 } unknown)
{
    var names = string.Join(", ", benchmarks.Keys.Append("million"));
    AnsiConsole.MarkupLineInterpolated($"[red]No benchmark is named {string.Join(", ", unknown)}.[/] There are: {names}.");
    return 2;
}

foreach (var name in chosen)
    await benchmarks[name](CancellationToken.None);
return 0;

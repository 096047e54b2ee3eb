using OrleansPim.Client.Administration;
using OrleansPim.Contracts.Subscribers;

namespace OrleansPim.Cli.Output;

/// <summary>Describes an account's plan.</summary>
internal static class PlanText
{
    /// <summary>A plan as part of a sentence.</summary>
    public static string Describe(AccountPlan plan) =>
        $"{(plan.Name is null ? "" : $"{plan.Name}, ")}quota {Describe(plan.Quota)}, largest file {Describe(plan.LargestFile)}";

    private static string Describe(long? bytes) => bytes is { } known ? RoomReport.Describe(known) : "default";
}

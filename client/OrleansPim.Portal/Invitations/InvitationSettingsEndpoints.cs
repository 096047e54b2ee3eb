using OrleansPim.Formats.Scheduling;
using OrleansPim.Pages;
using OrleansPim.Portal.Frame;
using OrleansPim.Portal.Items;

namespace OrleansPim.Portal.Invitations;

/// <summary>Saves the options of invitations, and blocks or unblocks senders.</summary>
internal sealed class InvitationSettingsEndpoints : IPortalArea
{
    public const string Options = "/settings/invitations", Blocking = "/settings/blocked";

    public void Map(PortalRoutes routes)
    {
        routes.Post(Options, SaveAsync);
        routes.Post(Blocking, BlockAsync);
    }

    private static Task<RefusalReason?> ChangeAsync(Visit visit, SchedulingChange change) =>
        visit.SchedulingOf().ChangeAsync(ItemWriter.RequestIdOf(visit), visit.Author, change, visit.Cancellation);

    private static async Task<IResult> SaveAsync(Visit visit)
    {
        var change = new SetSchedulingOptions(Read("send") is { } sends ? !sends : null, Read("busy")) { OmitsNoticeMails = !Read("notices") };
        if (visit.Scheduling is null || await ChangeAsync(visit, change) is not null)
            return visit.Trouble(StatusCodes.Status409Conflict, "trouble.refused");
        var reversed = ((string[])["send", "busy", "notices"])
            .SelectMany(name => new[] { (name, visit.Field($"{name}-was")), ($"{name}-was", visit.Field(name)) });
        var undo = change is (null, null) { OmitsNoticeMails: null } ? null : new Undo(Options, reversed.ToDictionary());
        return visit.Done("/settings", visit.Words["settings.saved"], undo);

        // An option that the person did not touch keeps the value that another browser may have given it.
        bool? Read(string name) => visit.Field(name) == visit.Field($"{name}-was") ? null : visit.Field(name).Length > 0;
    }

    private static async Task<IResult> BlockAsync(Visit visit)
    {
        var (words, isBlocked, back) = (visit.Words, visit.Field("block").Length > 0, SeeOther.Local(visit.Field("back"), "/settings"));
        if (visit.Scheduling is null || CalendarAddress.Normalize(visit.Field("sender")) is not { } sender)
            return visit.Trouble(StatusCodes.Status409Conflict, "trouble.refused");
        var undo = new Undo(Blocking, new Dictionary<string, string> { ["sender"] = sender, ["block"] = isBlocked ? string.Empty : "1" });
        return await ChangeAsync(visit, new BlockSender(sender, isBlocked)) switch
        {
            null when isBlocked => visit.Done(
                back, words["invitations.blocked", sender], undo with { Label = words["invitations.unblock"] }, words["invitations.silent"]),
            null => visit.Done(back, words["invitations.unblocked", sender], undo),
            RefusalReason.LimitReached => visit.Tell(
                back, new Notice(words["trouble.refused"], words["invitations.block.full", SchedulingLimits.BlockedSenders], null) { Kind = "wrong" }),
            _ => visit.Trouble(StatusCodes.Status409Conflict, "trouble.refused"),
        };
    }
}

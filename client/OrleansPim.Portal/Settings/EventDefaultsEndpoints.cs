using System.Globalization;
using OrleansPim.Gateway.Requests;
using OrleansPim.Portal.Frame;
using OrleansPim.Portal.Items;

namespace OrleansPim.Portal.Settings;

/// <summary>Saves the default calendar and reminder. A field that the person did not touch keeps the value that another device may have given it.</summary>
internal sealed class EventDefaultsEndpoints : IPortalArea
{
    public const string Address = "/settings/events";

    public void Map(PortalRoutes routes) => routes.Post(Address, SaveAsync);

    private static async Task<IResult> SaveAsync(Visit visit)
    {
        ChangeResult? result;
        try
        {
            var (read, edited) = (Read(visit, "was-"), Read(visit, string.Empty));
            result = await visit.Subscriber.SetEventDefaultsAsync(ItemWriter.RequestIdOf(visit), visit.Author, read, edited, visit.Cancellation);
        }
        catch (InvalidException refused) when (refused.Reason == InvalidReason.Profile)
        {
            return visit.Tell("/settings", new Notice(visit.Words["trouble.refused"], visit.Words["settings.bad-choice"], null) { Kind = "wrong" });
        }

        return result?.Refusal is { } refusal
            ? throw Refusals.Translate(refusal, visit.Subscriber.Id, CollectionId.Calendar)
            : visit.Done("/settings", visit.Words["settings.saved"], result is null ? null : Undo.Of(visit, result.Sequence));
    }

    // Text that is no number becomes a number that is out of range.
    private static EventDefaults Read(Visit visit, string prefix) => new(
        new CollectionId(CollectionKind.Calendar, visit.Form[$"{prefix}calendar"].ToString()),
        visit.Field($"{prefix}remind") is not { Length: > 0 } text ? null
        : int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var minutes) ? minutes : -1);
}

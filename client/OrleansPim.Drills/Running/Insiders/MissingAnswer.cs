using OrleansPim.Client.Administration;

namespace OrleansPim.Drills.Running.Insiders;

/// <summary>Supports admin calls whose target need not exist.</summary>
internal static class MissingAnswer
{
    /// <summary>Awaits a call, and ignores that it found nothing or was refused pending approval.</summary>
    public static async Task IgnoreMissingAsync(this Task call)
    {
        try
        {
            await call.ConfigureAwait(false);
        }
        catch (AdministrationException exception) when (exception.Error is AdministrationError.NotFound or AdministrationError.Refused)
        {
            // The caller only needs the action to have been requested.
        }
    }
}

namespace OrleansPim.Silo.Rollouts;

/// <summary>The routes on which this version differs from the previous release on purpose. A rollout does not compare them.</summary>
/// <remarks>Write each as a stopped rollout names it, such as <c>REPORT /dav/calendars</c> or <c>CALL /Undo</c>. Empty the list after a release.</remarks>
internal static class IntendedDifferences
{
    /// <summary>The start of the previous release's version. Two builds of this version differ in nothing on purpose.</summary>
    private const string PreviousRelease = "0.7.";

    public static string[] Routes { get; } =
    [
        // A vCard 3.0 has no syntax of version 4.0.
        "GET /dav/addressbooks", "HEAD /dav/addressbooks", "REPORT /dav/addressbooks", "GET /collections/{kind}/{name}/export",

        // The fields of a contact have all its notes and nicknames, a search covers more parts, and an import reports differences.
        "GET /api/v1/subscribers/{id}/multiget", "GET /api/v1/subscribers/{id}/changes", "GET /api/v1/subscribers/{id}/search",
        "POST /api/v1/subscribers/{id}/import",

        // The portal's forms keep every part of a contact, an alarm's title follows its event's, and a series is split by the dates shown.
        "POST /contacts/new", "POST /contacts/{collection}/{item}/edit", "POST /contacts/same", "POST /import",
        "POST /agenda/new", "POST /agenda/{collection}/{item}/edit", "POST /agenda/{collection}/{item}/delete",
        "POST /tasks/{collection}/{item}", "POST /tasks/{collection}/{item}/tick",

        // No encoding is guessed: a preview asks for it, and an external calendar in another one is refused.
        "GET /import/preview", "GET /feeds", "POST /feeds/add", "POST /feeds/read",

        // An undo keeps both photos if a name is taken.
        "POST /history/undo", "POST /history/bring-back", "POST /api/v1/subscribers/{id}/undo",

        // A sign-out reads the account also for a browser that is not remembered.
        "POST /sign-out",

        // A photo that has changed no longer refuses the rest of a selection.
        "POST /photos/{**folder}",

        // A loss pauses all listings, also of a share's recipient, and puts the accounts that are added afterwards on hold.
        "CALL /Release", "CALL /ReleaseAndPause", "CALL /AcceptLoss", "CALL /ResumeListings", "CALL /Share", "CALL /Provision",

        // The calendar entry about a mass deletion ends with its repair.
        "CALL /Restore", "CALL /Undo", "CALL /SettleDeletions",

        // Secret URLs of deleted calendars give way to new ones, as their shares do.
        "CALL /ChangeFeeds",

        // The profile shows the account's number.
        "GET /api/v1/subscribers/{id}/profile", "PATCH /api/v1/subscribers/{id}/profile",

        // The history of one item.
        "CALL /GetHistory",

        // No restore removes a photo, a photo whose name is taken returns under another one, and the results name what is left out.
        "CALL /PreviewRestore", "CALL /RevertRelease", "CALL /PreviewUndo", "CALL /UndoShared",
        "POST /api/v1/subscribers/{id}/restore",

        // A deleted photo is back only if its bytes are, or if it was restored since.
        "CALL /GetDetails",
    ];

    /// <summary>Whether this version, as the new one of a rollout, differs from the old one on a route.</summary>
    public static bool Includes(string route, Rollout rollout) =>
        rollout.Previous.StartsWith(PreviousRelease, StringComparison.Ordinal) && Routes.Contains(route);

    /// <summary>Whether a new gateway differs from this one on a route. One that declares the same routes is a build of this version.</summary>
    public static bool Includes(string route, GatewayPeer newer) => newer.Intended.Contains(route) && !newer.Intended.SequenceEqual(Routes);
}

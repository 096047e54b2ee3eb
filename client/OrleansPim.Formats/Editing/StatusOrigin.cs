using System.Security.Cryptography;
using System.Text;

namespace OrleansPim.Formats.Editing;

/// <summary>The property that names the event for which the guests' <c>SCHEDULE-STATUS</c> was written, by a digest of its UID.</summary>
internal static class StatusOrigin
{
    public const string Property = "X-PIM-STATUS-OF";

    /// <summary>Marks the statuses of a component that is about to get another UID, whichever server wrote them.</summary>
    public static void SetForCopy(BodyEdit edit, Component component, string oldUid)
    {
        if (component.Lines.Exists(line => line.Name == "ATTENDEE" && line.Parameter("SCHEDULE-STATUS") is not null))
            edit.Set(component, Property, DigestOf(oldUid));
    }

    public static string DigestOf(string uid) => Convert.ToHexString(SHA256.HashData(Encoding.UTF8.GetBytes(uid)), 0, 8);
}

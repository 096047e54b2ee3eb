using OrleansPim.Client.Administration;

namespace OrleansPim.Silo.StatusPage;

/// <summary>Renders the capacity section of the status page: subscriber count, storage use and forecast.</summary>
internal static class RoomSection
{
    public static Markup Of(StatusView view) => view.Room is { } room
        ? Markup.Of($"""{Census(room, view)}<ul class="regions places">{room.Places.Select(Write)}</ul>""")
        : new Markup("<p>The silos' status pages show the regions' storage use and forecast.</p>");

    private static Markup Census(RoomReport room, StatusView view) => room.Census is { } census
        ? Markup.Of($"<p>{census.Describe()} Counted {Ages.Ago(census.At, view.Now)}.</p>")
        : view.HoldsLedgers ? new Markup("<p>The subscribers have not been counted yet.</p>") : Markup.None;

    private static Markup Write(PlaceReport place) => Markup.Of($"""
        <li><h3>{place.Name}{(place.IsShort ? new Markup(""" <span class="badge warn">low on space</span>""") : Markup.None)}</h3>
        <dl><dt>Used</dt><dd>{Size(place.Bytes, "not counted yet")}</dd>
        <dt>Free</dt><dd>{Size(place.FreeBytes, "not known")}</dd>
        <dt>Growth per day</dt><dd>{Size(place.BytesPerDay, "not known yet")}</dd>
        <dt>Full</dt><dd>{place.DescribeEnd()}</dd></dl></li>
        """);

    private static string Size(double? bytes, string otherwise) => bytes is { } known ? RoomReport.Describe(known) : otherwise;
}

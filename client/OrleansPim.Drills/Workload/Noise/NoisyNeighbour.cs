using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using OrleansPim.Drills.Workload.Phones;

namespace OrleansPim.Drills.Workload.Noise;

/// <summary>One subscriber and one anonymous client that exceed the limits all at once, and ignore <c>Retry-After</c>.</summary>
internal sealed class NoisyNeighbour(NoiseClient client, NoiseTally tally, TimeProvider time)
{
    private const int Photos = 1_500;
    private const string Form = "application/x-www-form-urlencoded", Portrait = "/contacts/contacts/portrait.vcf/portrait";

    /// <summary>The pause of a client that repeats a request, which stands for the network's round trip.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(50);

    private string _forgedToken = "";

    private string Api => $"/api/v1/subscribers/{client.Subscriber}";

    private string Calendars => $"/dav/calendars/{client.Subscriber}";

    private string Contacts => $"/dav/addressbooks/{client.Subscriber}/contacts";

    /// <summary>Stores the data that makes its requests costly.</summary>
    /// <exception cref="PhoneException">The node did not store it.</exception>
    public async Task PrepareAsync(CancellationToken cancellationToken)
    {
        var (picture, start) = (NoiseFiles.Picture(), time.GetUtcNow().AddDays(-70));
        await client.SignInAsync(cancellationToken).ConfigureAwait(false);
        var attachment = $"RRULE:FREQ=WEEKLY\r\nATTACH;ENCODING=BASE64;VALUE=BINARY:{new string('A', 9_000_000)}\r\n";
        NoiseRequest[] steps =
        [
            new("PUT", $"{Contacts}/portrait.vcf", NoiseFiles.Contact(picture, 3_000_000), "text/vcard"),
            .. Fill("series", 1_000, "DURATION:P30D\r\nRRULE:FREQ=HOURLY;INTERVAL=10\r\n"),
            .. Enumerable.Range(1, 9).Select(number => Copy("series", $"series-{number}")),
            .. Fill("events", 3_000, ""),
            new("MKCALENDAR", $"{Calendars}/large/"),
            new("PUT", $"{Calendars}/large/a.ics", Encoding.UTF8.GetBytes(NoiseFiles.Event(0, start, attachment)), "text/calendar"),
        ];
        foreach (var step in steps)
            await client.RequireAsync(step, cancellationToken).ConfigureAwait(false);
        await Parallel.ForAsync(0, Photos, new ParallelOptions { MaxDegreeOfParallelism = 8, CancellationToken = cancellationToken }, async (number, stop) =>
            await client.RequireAsync(new("PUT", PhotoPath(number), [.. picture, .. BitConverter.GetBytes(number)]), stop).ConfigureAwait(false))
            .ConfigureAwait(false);

        // The sequence of a real token is raised, so its signature no longer fits.
        var page = await client.RequireAsync(new("GET", $"{Api}/changes?kind=calendar&collection=calendar"), cancellationToken).ConfigureAwait(false);
        var token = JsonElement.Parse(page).GetProperty("next").GetString()!;
        var (prefix, bytes) = (token[..(token.LastIndexOf(':') + 1)], Base64Url.DecodeFromChars(token.AsSpan(token.LastIndexOf(':') + 1)));
        bytes[21]++;
        _forgedToken = prefix + Base64Url.EncodeToString(bytes);

        IEnumerable<NoiseRequest> Fill(string calendar, int events, string lines) => Enumerable.Range(0, events)
            .Select(n => new { op = "put", kind = "calendar", collection = calendar, name = $"{n}.ics", body = NoiseFiles.Event(n, start, lines) })
            .Chunk(100).Select(changes => JsonSerializer.SerializeToUtf8Bytes(new { requestId = SampleItems.NewUid(), changes }))
            .Select(batch => new NoiseRequest("POST", $"{Api}/changes", batch, "application/json")).Prepend(new("MKCALENDAR", $"{Calendars}/{calendar}/"));
    }

    /// <summary>Makes noise until it is cancelled.</summary>
    /// <param name="duration">The planned duration. The large series come halfway, because reading them keeps the agenda from all other work.</param>
    /// <param name="cancellationToken">Ends it.</param>
    public Task RunAsync(TimeSpan duration, CancellationToken cancellationToken)
    {
        var signIn = new NoiseRequest("POST", "/sign-in", Type: Form) { IsAnonymous = true };
        var multipart = Encoding.ASCII.GetBytes("--b\r\nContent-Disposition: form-data; name=\"file\"; filename=\"a.png\"\r\n\r\n");
        var upload = RandomNumberGenerator.GetBytes(7 << 20);
        NoiseRequest[] pages = [new("GET", "/agenda"), new("GET", "/agenda?view=month"), new("GET", "/"), new("GET", "/agenda/search?q=1")];
        NoiseRequest[] history = [new("GET", "/history"), new("GET", "/history/before/2")];
        return Task.WhenAll(
            StallAsync("unfinished sign-in forms of 1 MB", 6_000, signIn, 1_040_000, 1_000_000),
            StallAsync("unfinished sign-in forms of 8 KB", 6_000, signIn, 8_000, 7_000),
            StallAsync("unfinished anonymous forms of 1 MB", 6_000, signIn with { Path = "/settings" }, 1_040_000, 1_000_000),
            AfterAsync(duration / 3, () => StallAsync(
                "unfinished PUTs of 8.5 MB", 500, new("PUT", $"{Contacts}/a.vcf", Type: "text/vcard"), 8_500_000, 8_400_000)),
            AfterAsync(duration / 2, () => StallAsync("unfinished imports", 120, new("POST", $"{Api}/import", Type: "application/zip"), 1 << 30, 21_000_000)),
            AfterAsync(duration * 2 / 3, () => StallAsync(
                "unfinished portrait uploads", 40, new("POST", Portrait, multipart, "multipart/form-data; boundary=b"), 30_000_000, 30_000)),
            StallAsync("event streams", 1_700, new("GET", $"{Api}/events"), 0, 0),
            AfterAsync(duration / 4, () => StallAsync("unread downloads", 1_000, new("GET", $"{Calendars}/large/a.ics"), 0, 0)),
            SendAsync("portraits of 3 MB", 1_000, 1_000, _ => new("GET", Portrait)),
            SendAsync("thumbnails of 12 megapixels", Photos, Photos, number => new("GET", $"{PhotoPath(number)}?size=256")),
            SendAsync("uploads that fail their precondition", 250, 1, number => new(
                "PUT", $"{Api}/content?kind=photos&collection=&name=0.png&requestId={SampleItems.NewUid()}", [.. BitConverter.GetBytes(number), .. upload])
            {
                Headers = [("If-None-Match", "*")],
            }),
            SendAsync("pages of 10,000 series", int.MaxValue, 10, number => pages[number % pages.Length]),
            SendAsync("copies of 3,000 events", 1_000, 1, _ => Copy("events", "copy")),
            SendAsync("history pages and undo previews", int.MaxValue, 2, number => history[number % history.Length]),
            AfterAsync(duration * 3 / 5, () => SendAsync(
                "details of 200 changes at once", 1_000, 200, number => new("GET", $"{Api}/history/changes?first={500 + number}&last={500 + number}"))),
            AfterAsync(duration * 4 / 5, () => SendAsync("copies until the account is full", 100, 1, number => Copy("events", $"full-{number}"))),

            // If these put the subscriber on hold, all its further requests would be refused at no cost. So they come last.
            AfterAsync(duration * 9 / 10, () => SendAsync(
                "forged sync tokens", int.MaxValue, 1, _ => new("GET", $"{Api}/changes?kind=calendar&collection=calendar&since={_forgedToken}"))),
            SendAsync("polls in a loop", int.MaxValue, 4, _ => new("PROPFIND", $"{Contacts}/") { Headers = [("Depth", "1")] }),
            AfterAsync(duration / 2, () => SendAsync("copies of a series of 9 MB", 600, 4, number => Copy("large", $"large-{number}"))));

        async Task AfterAsync(TimeSpan delay, Func<Task> noise)
        {
            await Task.Delay(delay, time, cancellationToken).ConfigureAwait(false);
            await noise().ConfigureAwait(false);
        }

        Task StallAsync(string kind, int count, NoiseRequest request, int length, int sent) =>
            RepeatAsync(kind, count, 4, _ => client.StallAsync(kind, request, length, sent, cancellationToken));

        Task SendAsync(string kind, int count, int parallel, Func<int, NoiseRequest> request) => RepeatAsync(kind, count, parallel, async number =>
        {
            await client.SendAsync(kind, request(number), cancellationToken).ConfigureAwait(false);
            await Task.Delay(Pause, time, cancellationToken).ConfigureAwait(false);
        });

        Task RepeatAsync(string kind, int count, int parallel, Func<int, Task> one)
        {
            tally.Expect(kind);
            var options = new ParallelOptions { MaxDegreeOfParallelism = parallel, CancellationToken = cancellationToken };
            return Parallel.ForAsync(0, count, options, (number, _) => new(one(number)));
        }
    }

    private string PhotoPath(int number) => $"/dav/photos/{client.Subscriber}/{number}.png";

    private NoiseRequest Copy(string from, string to) => new("COPY", $"{Calendars}/{from}/") { Headers = [("Destination", $"{Calendars}/{to}/")] };
}

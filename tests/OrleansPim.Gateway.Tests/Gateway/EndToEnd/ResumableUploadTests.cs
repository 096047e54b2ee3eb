using System.Net.Sockets;
using System.Security.Cryptography;
using System.Text;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using OrleansPim.Client;
using OrleansPim.Client.Uploads;
using OrleansPim.Contracts.Access;
using OrleansPim.Contracts.Changes;
using OrleansPim.Contracts.Content;
using OrleansPim.Contracts.Errors;
using OrleansPim.Contracts.History;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Gateway;
using OrleansPim.Grains.Capacity;
using OrleansPim.TestKit;
using OrleansPim.TestKit.Phones;

namespace OrleansPim.Tests.Gateway.EndToEnd;

/// <summary>Resumable uploads through the JSON API and the library.</summary>
public sealed class ResumableUploadTests(ResumableUploadTests.Finalized fixture) : IClassFixture<ResumableUploadTests.Finalized>
{
    private const int MiB = ContentReference.ChunkLength;

    private static readonly byte[] Video = RandomNumberGenerator.GetBytes((2 * MiB) + 12_345);
    private static readonly UploadId Id = new(new DeviceId("phone"), "a");
    private static readonly UploadFinish Target = new(CollectionId.Photos, new ItemName("a.mov"));

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    private GatewayHost Host => fixture.Host;

    [Fact]
    public async Task Broken_request_keeps_what_arrived_and_the_upload_continues_after_a_restart()
    {
        var phone = await Host.NewPhoneAsync();
        var (subscriber, token) = (Host.Client.Operator.Subscriber(phone.Subscriber), await TokenAsync(phone));
        Assert.Equal(0, await BeginAsync(phone, Video.Length));
        using (var client = new TcpClient())
        {
            await client.ConnectAsync(Host.Address.Host, Host.Address.Port, Stop);
            var head = $"PATCH {phone.Api("uploads/a?offset=0")} HTTP/1.1\r\nHost: {Host.Address.Authority}\r\nContent-Length: {Video.Length}\r\n"
                + $"Authorization: {Phone.Credential(phone.Subscriber.Value, phone.Password)}\r\n\r\n";
            var chunks = CountChunks();
            await client.GetStream().WriteAsync((byte[])[.. Encoding.ASCII.GetBytes(head), .. Video.AsSpan(0, MiB + 1000)], Stop);
            await Eventually.HoldsAsync("a chunk is stored", () => CountChunks() > chunks);
        }

        await Eventually.HoldsAsync("the progress is recorded", async () => (await subscriber.Uploads.FindAsync(Id, Stop))!.Offset >= MiB);
        await Host.RollBackAsync([]);
        var offset = await BeginAsync(phone, Video.Length);
        Assert.InRange(offset, MiB, MiB + 1000);
        Assert.Equal(offset, (long)(await phone.GetAsync(phone.Api("account"))).Ok()["bytes"]!);
        Assert.Equal((404, token), ((await phone.GetAsync(phone.Photos + "a.mov")).Code, await TokenAsync(phone)));
        Assert.Empty((await subscriber.History.ReadAsync(new HistoryRequest { After = 1 }, Stop)).Events);
        Assert.Equal("409 UploadOffset", (await FinishAsync(phone)).Problem());
        Assert.Equal("409 UploadOffset", (await AppendAsync(phone, offset + 1, Video[((int)offset + 1)..])).Problem());

        (await AppendAsync(phone, offset - 100_000, Video[((int)offset - 100_000)..])).Ok();
        var (first, retry) = (await FinishAsync(phone, ("If-None-Match", "*")), await FinishAsync(phone, ("If-None-Match", "*")));

        Assert.Equal((Hash(Video)[..32], first.Text), ((string)first.Ok()["eTag"]!, retry.Text));
        Assert.Equal(Video, (await phone.GetAsync(phone.Photos + "a.mov")).Body);
        Assert.Equal(Video.Length, (long)(await phone.GetAsync(phone.Api("account"))).Ok()["bytes"]!);
    }

    [Fact]
    public async Task Wrong_total_changed_file_and_wrong_hash_get_a_clear_answer_and_store_nothing()
    {
        var phone = await Host.NewPhoneAsync();
        Assert.Equal("404 NotFound", (await AppendAsync(phone, 0, [1])).Problem());
        Assert.Equal("413 TooLarge", (await SendBeginAsync(phone, ContentReference.LargestFile + 1)).Problem());
        Assert.Equal("507 QuotaExceeded", (await SendBeginAsync(phone, Finalized.Quota + 1)).Problem());
        Assert.Equal("400 InvalidRequest", (await SendBeginAsync(phone, -1)).Problem());
        Func<Task<Answer>>[] mistakes = [() => AppendAsync(phone, 5, Video[5..11]), () => AppendAsync(phone, 0, new byte[10]), () => FinishAsync(phone)];
        foreach (var mistake in mistakes)
        {
            Assert.Equal(0, await BeginAsync(phone, 10));
            (await AppendAsync(phone, 0, Video[..10])).Ok();

            Assert.Equal("409 UploadMismatch", (await mistake()).Problem());
            Assert.Equal("404 NotFound", (await phone.GetAsync(phone.Api("uploads/a"))).Problem());
        }

        await BeginAsync(phone, 10);
        (await AppendAsync(phone, 0, Video[..5])).Ok();
        Assert.Equal((5, 0), (await BeginAsync(phone, 10), await BeginAsync(phone, 10, version: "edited")));
        Assert.Equal(0, (long)(await phone.GetAsync(phone.Api("account"))).Ok()["bytes"]!);
    }

    [Fact]
    public async Task Parts_of_any_size_may_be_repeated_and_an_interrupted_one_is_continued_only_after_a_listing()
    {
        var uploads = await NewUploadAsync();
        await SendAsync("9", 0, 700_000);
        await SendAsync("9", 0, 700_000);
        Assert.Equal(InvalidReason.UploadInterrupted, await ReasonAsync(SendAsync("10", 700_000, 1_200_000, announced: 900_000)));
        Assert.Equal(InvalidReason.UploadInterrupted, await ReasonAsync(SendAsync("10", 700_000, 1_300_000, announced: 900_000)));
        Assert.Equal(InvalidReason.UploadOffset, await ReasonAsync(SendAsync("11", 1_600_000, Video.Length)));
        Assert.Equal(InvalidReason.UploadOffset, await ReasonAsync(uploads.FinishAsync(Id, Target, Stop)));

        // This request is still running when the sender lists the parts and continues.
        var pipe = new System.IO.Pipelines.Pipe();
        var stale = uploads.AppendAsync(Id, new UploadPiece { Part = "10" }, pipe.Reader.AsStream(), Stop);
        await pipe.Writer.WriteAsync(Video.AsMemory(700_000..1_600_000), Stop);
        var parts = (await uploads.ListPartsAsync(Id, Stop))!.Parts;
        await pipe.Writer.CompleteAsync();

        Assert.Equal([new UploadPart("9", 0, 700_000), new UploadPart("10", 700_000, 600_000)], parts);
        Assert.Equal(InvalidReason.UploadOffset, await ReasonAsync(stale));
        await SendAsync("11", 1_300_000, Video.Length);
        Assert.Equal(InvalidReason.UploadOffset, await ReasonAsync(SendAsync("8", 0, 1)));
        Assert.True((await uploads.FinishAsync(Id, Target with { Sha256 = Hash(Video) }, Stop)).IsCommitted);

        Task SendAsync(string part, int from, int to, long? announced = null) =>
            uploads.AppendAsync(Id, new UploadPiece { Part = part, Length = announced }, new MemoryStream(Video[from..to]), Stop);
    }

    [Theory, InlineData(9), InlineData(11)]
    public async Task Part_that_is_repeated_with_another_length_discards_the_upload(int length)
    {
        var uploads = await NewUploadAsync();
        await uploads.AppendAsync(Id, new UploadPiece { Part = "1" }, new MemoryStream(Video[..10]), Stop);

        var repeated = uploads.AppendAsync(Id, new UploadPiece { Part = "1" }, new MemoryStream(Video[..length]), Stop);

        Assert.Equal(InvalidReason.UploadMismatch, await ReasonAsync(repeated));
        Assert.Null(await uploads.FindAsync(Id, Stop));
    }

    [Theory, InlineData(0), InlineData(100), InlineData(20_000), InlineData(MiB)]
    public async Task File_of_any_length_gets_the_tag_of_a_plain_put(int length)
    {
        var uploads = await NewUploadAsync();
        await uploads.AppendAsync(Id, new UploadPiece(), new MemoryStream(Video[..length]), Stop);

        var result = await uploads.FinishAsync(Id, Target with { Length = length }, Stop);

        Assert.Equal(Hash(Video[..length])[..32], result.Outcomes[0].ETag!.Value.Value);
    }

    [Theory, InlineData(true), InlineData(false)]
    public async Task Long_plain_put_counts_in_the_quota_while_it_runs_and_leaves_no_upload(bool isBroken)
    {
        var subscriber = Host.Client.Operator.Subscriber((await Host.NewPhoneAsync()).Subscriber);
        var (pipe, chunk) = (new System.IO.Pipelines.Pipe(), new byte[MiB]);
        var put = subscriber.WriteItemAsync(new ItemWrite(Target.Folder, Target.Name, Id.Device), pipe.Reader.AsStream(), Stop);
        for (var count = 0; count < 33; count++)
            await pipe.Writer.WriteAsync(chunk, Stop);

        Assert.Equal(32 * MiB, (await subscriber.GetInfoAsync(ReadConsistency.Linearizable, Stop)).UploadBytes);
        await pipe.Writer.CompleteAsync(isBroken ? new IOException("reset") : null);

        Assert.Equal(isBroken, await Record.ExceptionAsync(() => put) is not null);
        Assert.Equal(isBroken ? 0 : 33 * MiB, (await subscriber.GetInfoAsync(ReadConsistency.Linearizable, Stop)).Bytes);
    }

    [Fact]
    public async Task Silent_request_records_its_chunks_after_a_delay_and_another_gateway_finishes_the_upload_beside_it()
    {
        await using var own = new Finalized();
        await own.InitializeAsync();
        await using var second = new GatewayHost { Cluster = own.Host.Cluster, First = own.Host };
        await second.InitializeAsync();
        var (phone, clock, pipe) = (await own.Host.NewPhoneAsync(), new TestClock(), new System.IO.Pipelines.Pipe());
        var policy = new CallPolicy(own.Host.Services.GetRequiredService<IOptions<PimClientOptions>>(), new SiloLosses(), clock);
        var uploads = ActivatorUtilities.CreateInstance<PimClient>(own.Host.Services, policy).Operator.Subscriber(phone.Subscriber).Uploads;
        await BeginAsync(phone, Video.Length);
        var silent = uploads.AppendAsync(Id, new UploadPiece(), pipe.Reader.AsStream(), Stop);
        await pipe.Writer.WriteAsync(Video.AsMemory(0, MiB + 10), Stop);
        var other = new Phone(second.Address, phone.Subscriber, phone.Password);
        Assert.Equal(0, await BeginAsync(other, Video.Length));

        clock.Advance(UploadAppender.RecordDelay);
        await Eventually.HoldsAsync("the chunk is recorded", async () => await BeginAsync(other, Video.Length) == MiB);
        (await AppendAsync(other, MiB, Video[MiB..])).Ok();
        (await FinishAsync(other)).Ok();
        await pipe.Writer.CompleteAsync(new IOException("reset"));

        Assert.Equal(InvalidReason.UploadOffset, await ReasonAsync(silent));
        Assert.Equal(Video, (await phone.GetAsync(phone.Photos + "a.mov")).Body);
    }

    [Fact]
    public async Task Phone_that_tries_more_videos_in_turn_than_it_may_have_uploads_finishes_them_all()
    {
        var uploads = Host.Client.Operator.Subscriber((await Host.NewPhoneAsync()).Subscriber).Uploads;
        var waiting = Enumerable.Range(0, UploadId.MaximumPerDevice + 4).Select(number => Id with { Key = $"{number}" }).ToList();

        // The connection breaks after half a file.
        for (var round = 0; round < 4; round++)
        {
            foreach (var id in waiting.ToList())
            {
                var offset = (await uploads.BeginAsync(new BeginUpload { Upload = id, Length = 20 }, Stop)).Upload!.Offset;
                await uploads.AppendAsync(id, new UploadPiece { Offset = offset }, new MemoryStream(Video[..10]), Stop);
                if (offset == 10 && (await uploads.FinishAsync(id, Target with { Name = new ItemName(id.Key) }, Stop)).IsCommitted)
                    waiting.Remove(id);
            }
        }

        Assert.Empty(waiting);
    }

    [Fact]
    public async Task Late_last_step_of_an_earlier_version_does_not_finish_the_upload_of_the_changed_file()
    {
        var subscriber = Host.Client.Operator.Subscriber((await Host.NewPhoneAsync()).Subscriber);
        await SendAsync("1", Video[..10]);
        var earlier = await subscriber.Uploads.ReadPhotoAsync(Id, Target, Stop);
        await SendAsync("2", Video[10..20]);

        var put = new PutItem { Collection = Target.Folder, Name = Target.Name, Body = earlier.Body, ContentType = "video/mp4", Upload = Id };
        await subscriber.ChangeAsync(Id.Device, [put], Stop);

        Assert.Equal(Hash(Video[10..20])[..32], (await subscriber.Uploads.FinishAsync(Id, Target, Stop)).Outcomes[0].ETag!.Value.Value);

        async Task SendAsync(string version, byte[] bytes)
        {
            await subscriber.Uploads.BeginAsync(new BeginUpload { Upload = Id, Version = version }, Stop);
            await subscriber.Uploads.AppendAsync(Id, new UploadPiece(), new MemoryStream(bytes), Stop);
        }
    }

    [Fact]
    public async Task Unfinished_first_video_leaves_the_room_of_contacts()
    {
        var phone = await Host.NewPhoneAsync();
        await BeginAsync(phone, Finalized.Quota);
        (await AppendAsync(phone, 0, new byte[Finalized.Quota - 1])).Ok();
        var card = $"BEGIN:VCARD\r\nVERSION:3.0\r\nUID:a\r\nFN:A\r\nN:A;;;;\r\nNOTE:{new string('x', 20_000)}\r\nEND:VCARD\r\n";

        Assert.Equal(201, (await phone.SendAsync("PUT", phone.Contacts + "a.vcf", card, ("Content-Type", "text/vcard"))).Code);
    }

    [Fact]
    public async Task Device_whose_refused_uploads_have_used_its_allowance_stores_no_further_chunk()
    {
        var phone = await Host.NewPhoneAsync();
        await BeginAsync(phone, Video.Length);
        var device = (await Host.Client.Operator.Subscriber(phone.Subscriber).GetInfoAsync(ReadConsistency.Bounded, Stop)).Devices[0];
        var sender = new CallerCredential(phone.Subscriber, device.Id, device.Stamp);
        Host.Services.GetRequiredService<SiloCapacity>().Uploads.TryTake(sender, 2 * UploadAllowance.DeviceBytes, position: null, isPhoto: true);
        var chunks = CountChunks();

        Assert.Equal((429, chunks), ((await AppendAsync(phone, 0, Video)).Code, CountChunks()));
    }

    private static string Hash(byte[] bytes) => Convert.ToHexStringLower(SHA256.HashData(bytes));

    private static async Task<InvalidReason> ReasonAsync(Task call) => (await Assert.ThrowsAsync<InvalidException>(() => call)).Reason;

    private static async Task<string> TokenAsync(Phone phone) => (await phone.SyncAsync(phone.Photos, string.Empty)).Text;

    private static Task<Answer> SendBeginAsync(Phone phone, long length, string version = "1") => phone.SendAsync(
        "PUT", phone.Api("uploads/a"), $$"""{"name":"a.mov","length":{{length}},"version":"{{version}}"}""", ("Content-Type", "application/json"));

    private static async Task<long> BeginAsync(Phone phone, long length, string version = "1") =>
        (long)(await SendBeginAsync(phone, length, version)).Ok()["offset"]!;

    private static Task<Answer> AppendAsync(Phone phone, long offset, byte[] bytes) =>
        phone.SendAsync("PATCH", phone.Api($"uploads/a?offset={offset}"), new ByteArrayContent(bytes));

    private static Task<Answer> FinishAsync(Phone phone, params (string, string)[] headers) =>
        phone.SendAsync("POST", phone.Api($"uploads/a/finish?sha256={Hash(Video)}"), (HttpContent?)null, headers);

    private async Task<SubscriberUploads> NewUploadAsync()
    {
        var uploads = Host.Client.Operator.Subscriber((await Host.NewPhoneAsync()).Subscriber).Uploads;
        await uploads.BeginAsync(new BeginUpload { Upload = Id }, Stop);
        return uploads;
    }

    private int CountChunks() =>
        Host.Cluster.Stores.SelectMany(store => store.TakeSnapshot()!.Keys).Distinct().Count(key => key.Value.StartsWith("content/", StringComparison.Ordinal));

    /// <summary>A gateway whose upgrade is finalized.</summary>
    public sealed class Finalized : IAsyncLifetime
    {
        public const long Quota = 64 * MiB;

        public GatewayHost Host { get; } = new() { Configure = services => services.Configure<GatewayOptions>(options => options.SubscriberQuota = Quota) };

        public ValueTask InitializeAsync() => Host.InitializeAsync();

        public ValueTask DisposeAsync() => Host.DisposeAsync();
    }
}

using System.Diagnostics;
using System.Text.RegularExpressions;
using Microsoft.Extensions.Logging;
using OrleansPim.Contracts.Errors;
using OrleansPim.Gateway.Photos;
using OrleansPim.Silo.Hosting;
using OrleansPim.TestKit;
using OrleansPim.Tests.Gateway.EndToEnd;
using SkiaSharp;

namespace OrleansPim.Tests.Gateway.Photos;

/// <summary>Goal: HEIC photos get right thumbnails, and no photo harms the gateway. Method: the node's program and the system's libheif.</summary>
[Trait("Category", "Slow")]
public sealed class HeicDecoderTests : IDisposable
{
    private readonly GatewayLog _log = new();
    private readonly LoggerFactory _loggers;

    public HeicDecoderTests() => _loggers = new LoggerFactory([_log]);

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    private static IReadOnlyList<string> Command
    {
        get
        {
            var command = HeicDecoder.CommandOf(typeof(NodeProgram).Assembly);
            Assert.SkipWhen(command is null, "libheif1 is not installed.");
            return command!;
        }
    }

    public void Dispose()
    {
        _loggers.Dispose();
        _log.Dispose();
    }

    [Theory, InlineData(0, "rgbw", 64, 48), InlineData(3, "brwg", 48, 64)]
    public async Task Grid_is_joined_cropped_and_turned(int turns, string colors, int width, int height)
    {
        var thumbnail = await NewDecoder(Command).MakeAsync(MediaFiles.Heic(height: 96, turns), 64, Stop);

        Assert.Equal(("image/jpeg", colors, (width, height)), (thumbnail.ContentType, Pictures.ColorsOf(thumbnail.Body), Pictures.SizeOf(thumbnail.Body)));
    }

    [Theory, InlineData(64, null, "bbbb"), InlineData(128, null, "rgbw"), InlineData(1024, 8_000, "bbbb")]
    public async Task Embedded_preview_serves_small_sizes_and_photos_with_too_many_pixels(int size, int? side, string colors) =>
        Assert.Equal(colors, Pictures.ColorsOf((await NewDecoder(Command).MakeAsync(MediaFiles.Heic(hasPreview: true, statedSide: side), size, Stop)).Body));

    [Theory, InlineData(8064, 6048, 3, "brwg", 1536, 2048), InlineData(5712, 4284, 0, "rgbw", 2048, 1536), InlineData(3600, 3600, 2, "wbgr", 2048, 2048)]
    public async Task Photo_of_up_to_48_megapixels_fills_the_viewer(int width, int height, int turns, string colors, int shownWidth, int shownHeight)
    {
        var thumbnail = await NewDecoder(Command).MakeAsync(LargeHeic.Of(width, height, Turn(turns)), 2048, Stop);

        Assert.Equal((colors, (shownWidth, shownHeight)), (Pictures.ColorsOf(thumbnail.Body), Pictures.SizeOf(thumbnail.Body)));

        // The first quarter has one colour, so a seam between its tiles would show in its diagonal.
        using var picture = SKBitmap.Decode(thumbnail.Body);
        Assert.Single(Enumerable.Range(0, 600).Select(at => picture.GetPixel(at, at)).Distinct());
    }

    /// <summary>libheif itself applies the transformations to the small photo.</summary>
    [Theory, InlineData(1, 0), InlineData(0, 1)]
    public async Task Large_photo_is_cropped_turned_and_mirrored_like_a_small_one(int turns, int axis)
    {
        var (small, large) = (await MakeAsync(1), await MakeAsync(4));

        Assert.Equal((Pictures.ColorsOf(small), Pictures.SizeOf(small)), (Pictures.ColorsOf(large), Pictures.SizeOf(large)));

        // The aperture is the right half of the photo.
        async Task<byte[]> MakeAsync(int scale)
        {
            int[] fractions = [512 * scale, 1, 1024 * scale, 1, 256 * scale, 1, 0, 1];
            var aperture = MediaFiles.Box("clap", [.. fractions.Select(part => MediaFiles.Number(part))]);
            var photo = LargeHeic.Of(1024 * scale, 1024 * scale, aperture, Turn(turns), MediaFiles.Box("imir", MediaFiles.Number(axis, 1)));
            return (await NewDecoder(Command).MakeAsync(photo, 256, Stop)).Body;
        }
    }

    [Fact]
    public async Task Metadata_of_several_images_does_not_cost_the_thumbnail() =>
        Assert.Equal("rgbw", Pictures.ColorsOf((await NewDecoder(Command).MakeAsync(MediaFiles.Heic(isExifShared: true), 64, Stop)).Body));

    [Fact]
    public async Task Enormous_and_truncated_photos_are_refused_with_their_reason()
    {
        var decoder = NewDecoder(Command);

        var enormous = await Assert.ThrowsAsync<PictureException>(() => decoder.MakeAsync(LargeHeic.Of(9_000, 6_000), 64, Stop));
        var truncated = await Assert.ThrowsAsync<PictureException>(() => decoder.MakeAsync(MediaFiles.Heic()[..^200], 64, Stop));

        Assert.Equal(ThumbnailMaker.TooManyPixels, enormous.Message);
        Assert.Contains("damaged, truncated", truncated.Message, StringComparison.Ordinal);
        Assert.Empty(_log.Lines);
    }

    [Fact]
    public async Task Process_limits_its_time_and_memory_before_it_reads_the_photo()
    {
        const int Length = 4 * 1024 * 1024;
        var start = new ProcessStartInfo(Command[0], [.. Command.Skip(1), HeicProgram.Argument, $"{Length}", "64"])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
        };
        using var process = Process.Start(start)!;

        // This is more than a pipe holds, so the process has begun to read when the write ends.
        await process.StandardInput.BaseStream.WriteAsync(new byte[Length - 1], Stop);
        var limits = Regex.Replace(await File.ReadAllTextAsync($"/proc/{process.Id}/limits", Stop), " +", " ");
        await process.StandardInput.BaseStream.WriteAsync(new byte[1], Stop);
        await process.WaitForExitAsync(Stop);

        Assert.All(
            [$"cpu time {ThumbnailLimits.DecoderSeconds} ", $"data size {ThumbnailLimits.DecoderBytes} ", "core file size 0 0"],
            limit => Assert.Contains(limit, limits, StringComparison.Ordinal));
    }

    [Fact]
    public async Task Crash_of_the_process_is_a_refusal_of_that_photo()
    {
        await Assert.ThrowsAsync<PictureException>(() => NewDecoder(["/bin/sh", "-c", "kill -KILL $$"]).MakeAsync(new byte[1_000_000], 64, Stop));

        Assert.StartsWith("The HEIC decoder exited with code 137", Assert.Single(_log.Lines), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Process_that_hangs_is_given_up_without_blaming_the_photo()
    {
        var time = new TestClock();
        var making = NewDecoder(["/bin/sh", "-c", "exec sleep 1000"], time).MakeAsync([1], 64, Stop);

        time.Advance(ThumbnailLimits.DecoderTimeout);

        await Assert.ThrowsAsync<UnavailableException>(() => making);
    }

    [Fact]
    public async Task Without_libheif_the_start_says_how_to_get_it()
    {
        var decoder = NewDecoder(null);

        await decoder.StartAsync(Stop);

        Assert.Contains("install libheif1", Assert.Single(_log.Lines), StringComparison.Ordinal);
        Assert.Equal(HeicDecoder.Missing, (await Assert.ThrowsAsync<PictureException>(() => decoder.MakeAsync(MediaFiles.Heic(), 64, Stop))).Message);
    }

    private static byte[] Turn(int turns) => MediaFiles.Box("irot", MediaFiles.Number(turns, 1));

    private HeicDecoder NewDecoder(IReadOnlyList<string>? command, TimeProvider? time = null) =>
        new(command, time ?? TimeProvider.System, _loggers.CreateLogger<HeicDecoder>());
}

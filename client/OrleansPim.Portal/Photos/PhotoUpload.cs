using Microsoft.Extensions.Options;
using OrleansPim.Gateway;
using OrleansPim.Gateway.Dav.Resources;
using OrleansPim.Gateway.ImportExport;
using OrleansPim.Gateway.Requests;
using OrleansPim.Portal.Frame;
using OrleansPim.Portal.Items;

namespace OrleansPim.Portal.Photos;

/// <summary>Stores the files of a form as they come, one chunk in memory. None replaces another, and one that is refused costs the others nothing.</summary>
internal sealed class PhotoUpload(ItemWriter writer, IOptions<GatewayOptions> options)
{
    private const int MaximumNames = 1_000;
    private const int MaximumNamed = 3;

    public async Task<IResult> StoreAsync(Visit visit, CollectionId folder)
    {
        var form = new FileForm(visit);
        var (entries, known, refused) = (new List<long>(), 0, new List<(string Name, string Why)>());
        while (await form.ReadFileAsync() is { } file)
        {
            try
            {
                if (await StoreAsync(visit, form.Request, folder, file) is { } sequence)
                    entries.Add(sequence);
                else
                    known++;
            }
            catch (HttpRefusal refusal)
            {
                refused.Add((file.Name, refusal.Status switch
                {
                    StatusCodes.Status413PayloadTooLarge => visit.Words["photo.too-large", visit.Words.Bytes(LargestFileOf(visit))],
                    StatusCodes.Status507InsufficientStorage => visit.Words["photo.no-room"],
                    _ => visit.Words["photo.not-taken"],
                }));
            }
        }

        var words = visit.Words;
        string[] remarks =
        [
            known == 0 ? string.Empty : words.Count("photo.known", known),
            .. refused.GroupBy(file => file.Why, file => file.Name)
                .Select(files => words["photo.left-out", words.List([.. files.Take(MaximumNamed)], Math.Max(0, files.Count() - MaximumNamed)), files.Key]),
            entries.Count + known + refused.Count == 0 ? words["photo.no-file"] : string.Empty,
        ];
        var notice = new Notice(
            entries.Count > 0 ? words.Count("photo.added", entries.Count) : words["photo.nothing-done"],
            string.Join(' ', remarks).Trim() is { Length: > 0 } text ? text : null,
            Undo.Of(visit.Author, entries.Select(entry => (entry, entry))));
        return visit.Tell(ItemAddress.OfFolder(folder), refused.Count > 0 || entries.Count + known == 0 ? notice with { Kind = "wrong" } : notice);
    }

    private long LargestFileOf(Visit visit) => visit.Info.Plan?.LargestFile ?? options.Value.MaximumPhotoLength;

    /// <returns>The sequence of its entry; <see langword="null"/> if the same photo is there already.</returns>
    /// <exception cref="HttpRefusal">It is not taken.</exception>
    private async Task<long?> StoreAsync(Visit visit, RequestId form, CollectionId folder, SentFile file)
    {
        var name = ItemName.IsValidForNew(file.Name) ? new ItemName(file.Name) : throw HttpRefusal.BadRequest("The file name is not a valid item name.");
        var limit = LargestFileOf(visit);
        var room = await StorageRoom.FindAsync(visit.Subscriber, options.Value.SubscriberQuota, folder, name, 0, visit.Cancellation);
        var limited = room.Length < limit ? new LimitedStream(file.Body, room.Length, room.Refuse) : new LimitedStream(file.Body, limit);
        PhotoBody photo;
        await using (limited)
            photo = await PhotoBody.ReadAsync(visit.Subscriber, limited, visit.Cancellation);
        var put = new PutItem
        {
            Collection = folder,
            Name = name,
            Body = photo.Body,
            Content = photo.Content,
            ContentType = UploadReader.PhotoType(null, name, photo.Format),
            TakenAt = photo.TakenAt,
            MustNotExist = true,
        };
        var tag = ItemImport.TagOf(put);
        for (var number = 2; number < MaximumNames && ItemName.IsValid(put.Name.Value); number++)
        {
            var result = await writer.CommitAsync(visit, ItemWriter.IntentionOf(form, $"{put.Name}/{tag}"), [put], form);
            if (result.Refusal is not { } refusal)
                return result.Sequence;
            if (refusal.Reason == RefusalReason.CollectionMissing)
                break;
            if ((await visit.Subscriber.GetItemAsync(folder, put.Name, visit.Cancellation))?.Info.ETag.Value == tag)
                return null;
            put = put with { Name = ForeignPhoto.Rename(name, number) };
        }

        throw HttpRefusal.BadRequest("The folder no longer exists, or too many items already have this name.");
    }
}

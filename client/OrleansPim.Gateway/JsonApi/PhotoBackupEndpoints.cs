using Microsoft.AspNetCore.Http.HttpResults;
using OrleansPim.Gateway.Requests;

namespace OrleansPim.Gateway.JsonApi;

/// <summary>Each device's last photo backup and its refused files, as the web portal shows them.</summary>
internal static class PhotoBackupEndpoints
{
    public static void Map(JsonRoutes routes)
    {
        routes.Get("/photo-backups", "getPhotoBackups", ListAsync, "Lists each device's last photo backup, and its files that have no backup.");
        routes.Map(
            "POST", "/photo-backups/{device}/dismiss", "dismissPhotoBackup", DismissAsync,
            "Empties a device's list of refused files, and accepts that its backup has stopped. Safe to retry.", StatusCodes.Status404NotFound);
    }

    public static async Task<Ok<PhotoBackupsModel>> ListAsync(HttpContext http)
    {
        var backups = await JsonCall.Of(http).Subscriber.Access.GetPhotoBackupsAsync(http.RequestAborted);
        return TypedResults.Ok(new PhotoBackupsModel([.. backups.Select(ModelOf)]));
    }

    public static async Task<Ok<PhotoBackupsModel>> DismissAsync(HttpContext http, [TextParameter("The label of a device.")] string device)
    {
        var call = JsonCall.Of(http);
        return DeviceId.IsValid(device) && await call.Subscriber.Access.DismissPhotoBackupAsync(new DeviceId(device), call.Device, call.Cancellation)
            ? await ListAsync(http)
            : throw RefusedException.Of(RefusalReason.ItemMissing, "No device has this label.");
    }

    private static PhotoBackupModel ModelOf(PhotoBackup backup) => new(
        backup.Device.Value,
        backup.LastAt,
        backup.HasStopped,
        [.. backup.RefusedFiles.Select(file => new RefusedFileModel(file.Name, file.Length, file.At, JsonWords.Of(file.Reason)))]);
}

/// <summary>The photo backups of the account.</summary>
/// <param name="Backups">One for each device that has uploaded a photo or video, or has tried to.</param>
internal sealed record PhotoBackupsModel(IReadOnlyList<PhotoBackupModel> Backups);

/// <summary>One device's photo backup.</summary>
/// <param name="Device">The label of the device.</param>
/// <param name="LastAt">When its last photo or video arrived, to within an hour; null if none has.</param>
/// <param name="Stopped">Whether nothing has arrived for 14 days, and that was not dismissed.</param>
/// <param name="RefusedFiles">The files that have no backup, oldest first; at most 20 for each reason.</param>
internal sealed record PhotoBackupModel(string Device, DateTimeOffset? LastAt, bool Stopped, IReadOnlyList<RefusedFileModel> RefusedFiles);

/// <summary>A photo or video that was not stored, and has not arrived since.</summary>
/// <param name="Name">The name of the file, or "(unnamed large file)" for chunked uploads that failed before they had one.</param>
/// <param name="Length">Its size in bytes; null if the device did not announce it.</param>
/// <param name="At">When it was first refused for this reason.</param>
/// <param name="Reason">Why it was not stored. After postponed and interrupted, a later attempt can succeed.</param>
internal sealed record RefusedFileModel(string Name, long? Length, DateTimeOffset At, [property: OneOf<RefusedFileReason>] string Reason);

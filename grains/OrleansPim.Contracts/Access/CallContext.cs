using System.ComponentModel;
using System.Globalization;
using OrleansPim.Contracts.Push;

namespace OrleansPim.Contracts.Access;

/// <summary>Everything that a grain call carries beside its parameters: who makes it, and what for. The client library sets it for each call.</summary>
/// <remarks>
/// No other type uses Orleans' <see cref="RequestContext"/>. Each member travels as a string, number or flag under a key of its own, because a silo rejects
/// a call with a type that it does not know. So an older silo ignores only the members that are new to it. Never change a key or its encoding. Thread-safe.
/// </remarks>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record CallContext
{
    private const string CredentialKey = "pim.credential", BoundKey = "pim.bound", PersonKey = "pim.person", StaffKey = "pim.by-staff";
    private const string PurposeKey = "pim.purpose", UploadKey = "pim.upload", OmissionKey = "pim.push-omission", FieldsKey = "pim.profile-fields";
    private const string CompletionKey = "pim.completes-deletion", CheckedKey = "pim.just-checked", PhotosKey = "pim.photos";
    private const string FolderPathKey = "pim.folder-path", PartialMarksKey = "pim.partial-marks";

    /// <summary>The <see cref="FolderPath"/> of a call that needs no photo folder but the root.</summary>
    public const string NoFolders = "/";

    /// <summary>The prefix of a <see cref="FolderPath"/> that limits nothing, and only gives the spelling of the folders on the path.</summary>
    public const string AllFolders = "//";

    // Caches the last parsed credential, because a call reads its context several times.
    [ThreadStatic]
    private static (string? Text, CallerCredential? Credential) _parsed;

    /// <summary>Gets the context of the current flow. In a grain, that is the caller's.</summary>
    /// <exception cref="InvalidException">The credential is malformed (<see cref="InvalidReason.Argument"/>).</exception>
    public static CallContext Current => new()
    {
        Credential = CurrentCredential,
        IsBound = RequestContext.Get(BoundKey) is true,
        IsForPerson = RequestContext.Get(PersonKey) is true,
        WasJustChecked = RequestContext.Get(CheckedKey) is true,
        IsForPhotos = RequestContext.Get(PhotosKey) is true,
        FolderPath = RequestContext.Get(FolderPathKey) as string,
        AcceptsPartialMarks = RequestContext.Get(PartialMarksKey) is true,
        IsByStaff = RequestContext.Get(StaffKey) is true,
        Purpose = CurrentPurpose,
        Upload = RequestContext.Get(UploadKey) is string upload ? UploadPosition.Parse(upload) : null,
        Omission = RequestContext.Get(OmissionKey) is string omission ? PushOmission.Parse(omission) : null,
        EditedFields = RequestContext.Get(FieldsKey) is int fields ? [.. Enum.GetValues<ProfileField>().Where(one => (fields & BitOf(one)) != 0)] : null,
        OnlyCompletesDeletion = RequestContext.Get(CompletionKey) is true,
    };

    /// <summary>Gets the credential that the grain checks. A call without one has an operator's rights.</summary>
    public CallerCredential? Credential { get; init; }

    /// <summary>Gets a value indicating whether a signed-in client or the operator's client makes the call. A device that it adds gets data rights.</summary>
    public bool IsBound { get; init; }

    /// <summary>
    /// Gets a value indicating whether the call is for a person or an import, and not for a device that syncs. An account that is on hold for
    /// <see cref="HeldReason.TotalLoss"/> accepts a password or a credential only in such calls.
    /// </summary>
    public bool IsForPerson { get; init; }

    /// <summary>
    /// Gets a value indicating whether the credential's own grain has accepted it in the same request. The owner of a share then answers a read without asking
    /// that grain again, unless the read waits.
    /// </summary>
    public bool WasJustChecked { get; init; }

    /// <summary>Gets a value indicating whether staff add the device, and may therefore know its password.</summary>
    public bool IsByStaff { get; init; }

    /// <summary>Gets what the request is for, so that the reads which prepare a change have its priority. It grants no rights.</summary>
    public CallPurpose Purpose { get; init; }

    /// <summary>Gets a value indicating whether uploaded chunks use the allowance of photos, and not that of contacts and calendars.</summary>
    public bool IsForPhotos { get; init; }

    /// <summary>
    /// Gets the path that limits the photo folders in a list of collections, or <see langword="null"/> for no limit. The list then has the root, the folders
    /// on the path, and the direct subfolders of the last one. An older silo lists all folders.
    /// </summary>
    public string? FolderPath { get; init; }

    /// <summary>Gets a value indicating whether <see cref="ISubscriberGrain.WaitForChangeAsync"/> may omit the photo folders that have not changed.</summary>
    public bool AcceptsPartialMarks { get; init; }

    /// <summary>Gets the place of a chunk in its upload, or <see langword="null"/> for a first chunk.</summary>
    public UploadPosition? Upload { get; init; }

    /// <summary>Gets the devices that need no notification of the change.</summary>
    public PushOmission? Omission { get; init; }

    /// <summary>Gets the fields that <see cref="ISubscriberGrain.SetProfileAsync"/> replaces, or <see langword="null"/> for all.</summary>
    public IReadOnlyList<ProfileField>? EditedFields { get; init; }

    /// <summary>Gets a value indicating whether <see cref="ISubscriberGrain.DeleteAccountAsync"/> may only complete an interrupted deletion.</summary>
    public bool OnlyCompletesDeletion { get; init; }

    internal static CallerCredential? CurrentCredential => RequestContext.Get(CredentialKey) is { } credential ? ReadCredential(credential as string) : null;

    internal static CallPurpose CurrentPurpose => RequestContext.Get(PurposeKey) is int purpose ? (CallPurpose)purpose : CallPurpose.Read;

    /// <summary>Raises the purpose of all later calls of the calling <see langword="async"/> method, until that method returns.</summary>
    public static void RaisePurpose(CallPurpose purpose)
    {
        if (purpose > CurrentPurpose)
            RequestContext.Set(PurposeKey, (int)purpose);
    }

    /// <summary>Sets <see cref="IsForPhotos"/> for all later calls of the calling <see langword="async"/> method, until that method returns.</summary>
    public static void SetForPhotos(bool isForPhotos) => Write(PhotosKey, isForPhotos ? true : null);

    /// <summary>Sets <see cref="FolderPath"/> for all later calls of the calling <see langword="async"/> method, until that method returns.</summary>
    public static void SetFolderPath(string? path) => Write(FolderPathKey, path);

    /// <summary>Makes the rest of the calling <see langword="async"/> method the service's own work, with an operator's rights.</summary>
    public static void DropCredential() => RequestContext.Remove(CredentialKey);

    /// <summary>Separates the rest of the calling <see langword="async"/> method from the call that has started it.</summary>
    public static void Clear() => RequestContext.Clear();

    /// <summary>Returns the members of the current flow's context as they travel, including those that only another version knows.</summary>
    internal static Dictionary<string, object> Export() =>
        RequestContext.Entries.Where(entry => entry.Key.StartsWith("pim.", StringComparison.Ordinal)).ToDictionary();

    /// <summary>Replaces the context with a result of <see cref="Export"/>, until the calling <see langword="async"/> method returns.</summary>
    internal static void Import(Dictionary<string, object> members)
    {
        Clear();
        foreach (var (key, value) in members)
            RequestContext.Set(key, value);
    }

    /// <summary>Makes this the context of all later calls of the calling <see langword="async"/> method, until that method returns.</summary>
    public void Enter()
    {
        Write(CredentialKey, Credential?.Format());
        Write(BoundKey, IsBound ? true : null);
        Write(PersonKey, IsForPerson ? true : null);
        Write(CheckedKey, WasJustChecked ? true : null);
        SetForPhotos(IsForPhotos);
        SetFolderPath(FolderPath);
        Write(PartialMarksKey, AcceptsPartialMarks ? true : null);
        Write(StaffKey, IsByStaff ? true : null);
        Write(PurposeKey, Purpose == CallPurpose.Read ? null : (int)Purpose);
        Write(UploadKey, Upload is null ? null : string.Create(CultureInfo.InvariantCulture, $"{Upload.First.Value}\n{Upload.Offset}"));
        Write(OmissionKey, Omission is null ? null : $"{Omission.Subscriber.Value}\n{Omission.Device.Value}\n{Omission.Registrations}");
        Write(FieldsKey, EditedFields?.Distinct().Sum(BitOf));
        Write(CompletionKey, OnlyCompletesDeletion ? true : null);
    }

    private static int BitOf(ProfileField field) => 1 << (int)field;

    // Skips unchanged values, because each change copies the whole request context.
    private static void Write(string key, object? value)
    {
        if (Equals(RequestContext.Get(key), value))
            return;
        if (value is null)
            RequestContext.Remove(key);
        else
            RequestContext.Set(key, value);
    }

    private static CallerCredential ReadCredential(string? text)
    {
        if (text != _parsed.Text)
            _parsed = (text, CallerCredential.Parse(text));
        return _parsed.Credential ?? throw new InvalidException(InvalidReason.Argument, "The credential in the request context is malformed.");
    }
}

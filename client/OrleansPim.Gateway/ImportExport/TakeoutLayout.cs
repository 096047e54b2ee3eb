using System.Text.RegularExpressions;

namespace OrleansPim.Gateway.ImportExport;

/// <summary>Knows the folders of Google Takeout: <c>Takeout/product/album or label/file</c>. All but the first are named in the account's language.</summary>
internal static partial class TakeoutLayout
{
    private const RegexOptions Options = RegexOptions.IgnoreCase | RegexOptions.CultureInvariant;

    private const string PhotoWords = "photo|foto|фото|φωτο|フォト|写真|포토|相册|相簿|照片|zdjęcia|kuvat|bilder|billeder|صور";

    /// <summary>The folders below <c>Takeout</c>, the product first.</summary>
    /// <returns><see langword="null"/> if the file is not part of a Takeout.</returns>
    public static string[]? FoldersOf(string path)
    {
        // A user who unpacks the parts and packs them again gets "Takeout 2", or more folders around them, which may be called "Takeout" too.
        var (parts, root) = (path.Split('/', StringSplitOptions.RemoveEmptyEntries), -1);
        for (var index = 0; index < parts.Length - 1; index++)
        {
            if (Root().IsMatch(parts[index]) && (root >= 0 || index < 2 || Download().IsMatch(parts[index - 1])))
                root = index;
            else if (root >= 0 && !Download().IsMatch(parts[index]))
                break;
        }

        return root < 0 ? null : parts[(root + 1)..^1];
    }

    /// <summary>The path that a file had in its download. It is the same for all parts that were unpacked and packed together.</summary>
    public static string OriginalPathOf(string path) =>
        FoldersOf(path) is { } folders ? string.Join('/', ["Takeout", .. folders, path[DirectoryOf(path).Length..]]) : path;

    /// <summary>The path up to and including its last slash.</summary>
    public static string DirectoryOf(string path) => path[..(path.LastIndexOf('/') + 1)];

    public static bool IsContacts(string product) => ContactsProduct().IsMatch(product);

    public static bool IsCalendar(string product) => CalendarProduct().IsMatch(product);

    public static bool IsPhotos(string product) => PhotosProduct().IsMatch(product);

    public static bool IsDrive(string product) => DriveProduct().IsMatch(product);

    /// <summary>Whether a photo is in a folder such as "Photos from 2024". These have all photos, and albums repeat them.</summary>
    public static bool IsInYearFolder(string path) => FoldersOf(path) is [_, var folder] && YearFolder().IsMatch(folder);

    /// <summary>The name of a file's folder, if that may be an album: it is not that of a year, of hidden photos or of failed uploads.</summary>
    public static string? FindAlbumFolder(string path) =>
        FoldersOf(path) is [_, var folder] && !IsInYearFolder(path) && FindHiding(path) is null && folder != "Failed Videos" ? folder : null;

    /// <summary>Whether a name may be that of a year's folder in an unknown language.</summary>
    public static bool HasYear(string name) => Year().IsMatch(name);

    /// <summary>Whether a file is in the trash, or in the locked folder or the archive of Google Photos, also if that was packed without the root.</summary>
    public static SkipReason? FindHiding(string path)
    {
        var folders = FoldersOf(path) ?? [.. path.Split('/')[..^1].SkipWhile(name => !name.Contains("Google", StringComparison.Ordinal) || !IsPhotos(name))];
        return folders is not [var product, var folder, ..] ? null
            : Trash().IsMatch(folder) ? SkipReason.Deleted
            : IsDrive(product) ? null
            : LockedFolder().IsMatch(folder) ? SkipReason.Locked
            : Archive().IsMatch(folder) ? SkipReason.Archived
            : null;
    }

    /// <summary>The path of the original, if a photo is an edited version in any language: <c>a-edited(1).jpg</c> becomes <c>a(1).jpg</c>.</summary>
    public static string WithoutEditSuffix(string path) => EditSuffix().Replace(path, string.Empty);

    /// <summary>Splits a file name without its extension. Takeout calls the second file of a name <c>name(1)</c>.</summary>
    public static (string Name, int Counter) SplitCounter(string stem) => Counted().Match(stem) is { Success: true } match
        ? (stem[..match.Index], int.Parse(match.Groups[1].ValueSpan, System.Globalization.CultureInfo.InvariantCulture))
        : (stem, 0);

    [GeneratedRegex(@"^Takeout(?:[ -]\(?[0-9]+\)?)?$")]
    private static partial Regex Root();

    [GeneratedRegex("(?:19|20)[0-9]{2}")]
    private static partial Regex Year();

    [GeneratedRegex("^takeout-[0-9]")]
    private static partial Regex Download();

    [GeneratedRegex(
        @"^(?:Google\s)?(?:Conta[ct]|Kontak|Контакт|Επαφ|Yhteystiedot|Kişiler|Névjegy|連絡先|通讯录|聯絡人|주소록|연락처|"
        + "Danh bạ|รายชื่อติดต่อ|אנשי קשר|جهات الاتصال|संपर्क|Stiki|Kenalan|Persoane de contact)", Options)]
    private static partial Regex ContactsProduct();

    [GeneratedRegex(
        @"^(?:Google\s)?(?:[CK]alend|Agenda|Kalenteri|Naptár|Takvim|Koledar|Календар|Ημερολόγιο|カレンダー|日历|日曆|캘린더|Lịch$|ปฏิทิน|יומן|(?:ال)?تقويم|कैलेंडर)",
        Options)]
    private static partial Regex CalendarProduct();

    [GeneratedRegex("Drive|Диск|Dysk|ドライブ|云端硬盘|雲端硬碟|드라이브|ไดรฟ์", Options)]
    private static partial Regex DriveProduct();

    [GeneratedRegex(PhotoWords, Options)]
    private static partial Regex PhotosProduct();

    [GeneratedRegex(
        $@"^(?:(?:{PhotoWords})\S{{0,6}} (?:from|von|aus|de|del|dal|uit|van|z|z roku|fra|från|vuodelta|din|за) [0-9]{{4}}(?: г\.?)?"
        + "|[0-9]{4} ?年の?(?:写真|的?照片))$", Options)]
    private static partial Regex YearFolder();

    [GeneratedRegex(
        "^(?:Trash|Bin|Papierkorb|Papelera|Corbeille|Cestino|Prullenbak|Lixeira|Lixo|Kosz|Koš|Papperskorg|Papirkurv|Roskakori|Корзина|ゴミ箱|"
        + "Кошик|Paperera|Kôš|Kuka|Papperskorgen|Çöp Kutusu|Κάδος|回收站|垃圾桶|휴지통)$", Options)]
    private static partial Regex Trash();

    [GeneratedRegex(
        "^(?:Locked Folder|Gesperrter Ordner|Carpeta (?:privada|bloqueada)|Dossier verrouillé|Cartella (?:bloccata|protetta)|Vergrendelde map|"
        + "Pasta (?:trancada|bloqueada)|Folder zablokowany|Låst mapp?e?|Lukittu kansio|(?:Личная|Заблокированная) папка|ロックされたフォルダ|"
        + "(?:已?锁定的?|私密|已上锁的)文件夹|잠긴 폴더)$", Options)]
    private static partial Regex LockedFolder();

    [GeneratedRegex(
        "^(?:Archives?|Archiv|Archivo|Archivio|Archief|Arquivo|Arxiu|Archiwum|Archív|Archívum|Arkiv|Arkisto|Arşiv|Архив|Архів|Αρχείο|アーカイブ|归档(?:文件)?|"
        + "封存|보관함)$", Options)]
    private static partial Regex Archive();

    [GeneratedRegex(@"-[^-/.()0-9]{1,20}(?=(?:\([0-9]{1,4}\))?\.[^./]{1,5}$)")]
    private static partial Regex EditSuffix();

    [GeneratedRegex(@"\(([0-9]{1,4})\)$")]
    private static partial Regex Counted();
}

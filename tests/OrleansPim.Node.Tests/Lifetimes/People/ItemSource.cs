using System.Text;
using OrleansPim.Tests.Gateway.EndToEnd;
using OrleansPim.Tests.Lifetimes.Checks;

namespace OrleansPim.Tests.Lifetimes.People;

/// <summary>Creates names, and versions of items that each have a mark of their own.</summary>
internal sealed class ItemSource
{
    // Longer than an inline body, so a photo has a blob of its own.
    private const int PhotoLength = 20_000;

    private int _count;

    public string NewName(ItemKind kind)
    {
        var extension = kind switch
        {
            ItemKind.Contact => "vcf",
            ItemKind.Event => "ics",
            _ => "jpg",
        };
        return $"item-{++_count}.{extension}";
    }

    public string NewMark() => $"mark-{++_count}";

    /// <summary>Creates a version for a path, whose extension gives the kind.</summary>
    public Value NewVersion(string path)
    {
        var mark = NewMark();
        var uid = Path.GetFileNameWithoutExtension(path);
        var text = Path.GetExtension(path) switch
        {
            ".vcf" => $"BEGIN:VCARD\r\nVERSION:3.0\r\nUID:{uid}\r\nFN:Friend\r\nN:Friend;;;;\r\nNOTE:{mark}\r\nEND:VCARD\r\n",
            ".ics" => Samples.Event(uid, more: $"DESCRIPTION:{mark}\r\n"),
            _ => mark.PadRight(PhotoLength),
        };
        return new Value(mark, Encoding.UTF8.GetBytes(text));
    }
}

using System.Security.Cryptography;
using System.Text;
using OrleansPim.Formats.Charsets;

namespace OrleansPim.Cli.Adding;

/// <summary>The decoded text of a file that lists subscribers.</summary>
/// <param name="Name">The list's name in the audit log: the file's name, and the beginning of the SHA-256 of its bytes.</param>
/// <param name="Text">The whole content, without a byte order mark.</param>
internal sealed record ListText(string Name, string Text)
{
    /// <summary>The longest file, in bytes: some five million lines.</summary>
    private const int MaximumLength = 500 * 1024 * 1024;

    private const int HashDigits = 16;

    /// <summary>Reads a file, or standard input for <c>-</c>.</summary>
    /// <param name="file">The path from the command line.</param>
    /// <param name="charset">The name of its character set; <see langword="null"/> for UTF-8.</param>
    /// <param name="environment">Folder and standard input.</param>
    /// <exception cref="CliException">It cannot be read, or is no text.</exception>
    public static ListText Read(string file, string? charset, CliEnvironment environment)
    {
        var named = charset is null
            ? null
            : StrictText.Find(charset) ?? throw new CliException(ExitCode.Usage, $"Unknown encoding {charset}. Examples: windows-1252, utf-8.");
        var bytes = file == "-" ? Encoding.UTF8.GetBytes(environment.Input.ReadToEnd()) : ReadFile(file, environment.Folder);
        var text = file == "-" ? ReadInput(bytes) : Decode(file, bytes, named);
        if (text.Contains('\0', StringComparison.Ordinal))
            throw new CliException(ExitCode.Usage, NotText(file));
        return new ListText($"{Path.GetFileName(file)} (SHA-256 {Convert.ToHexStringLower(SHA256.HashData(bytes))[..HashDigits]})", text.TrimStart('\uFEFF'));
    }

    private static byte[] ReadFile(string file, string folder)
    {
        try
        {
            var path = Path.GetFullPath(file, folder);
            return new FileInfo(path).Length <= MaximumLength
                ? File.ReadAllBytes(path)
                : throw new CliException(ExitCode.Usage, $"The list is larger than {MaximumLength / 1024 / 1024} MiB. Split it into several files.");
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException or ArgumentException)
        {
            throw new CliException(ExitCode.Usage, $"Cannot read the list: {exception.Message}");
        }
    }

    private static string Decode(string file, byte[] bytes, Encoding? named)
    {
        try
        {
            return StrictText.Read(bytes, named);
        }
        catch (DecoderFallbackException)
        {
            var isBinary = bytes.AsSpan().Contains((byte)0) && !StrictText.IsWide(StrictText.Choose(bytes, named));
            throw new CliException(ExitCode.Usage, isBinary ? NotText(file) : StrictText.Explain(file, bytes, named, "--encoding"));
        }
    }

    // The console has decoded standard input, and has replaced the bytes that it could not read.
    private static string ReadInput(byte[] bytes)
    {
        var text = Encoding.UTF8.GetString(bytes);
        if (text.Contains('\uFFFD', StringComparison.Ordinal))
            throw new CliException(ExitCode.Usage, "Standard input is not UTF-8. Pass the list as a file, and choose its encoding with --encoding.");
        return text;
    }

    private static string NotText(string file) =>
        $"{file} is not a text file. If it is a spreadsheet, save it as CSV first. If it is UTF-16 without a byte order mark, pass --encoding utf-16.";
}

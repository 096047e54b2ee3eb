using System.Security.Cryptography;
using System.Text;
using OrleansPim.Formats.Charsets;

namespace OrleansPim.Cli.Adding;

/// <summary>The decoded text of a file that lists subscribers.</summary>
/// <param name="Name">The list's name in the audit log: the file's name, and the beginning of the SHA-256 of its bytes.</param>
/// <param name="Text">The whole content, without a byte order mark.</param>
/// <param name="Guess">A message that names the encoding guessed for invalid UTF-8; <see langword="null"/> if nothing was guessed.</param>
internal sealed record ListText(string Name, string Text, string? Guess)
{
    /// <summary>The longest file, in bytes: some five million lines.</summary>
    private const int MaximumLength = 500 * 1024 * 1024;

    private const int HashDigits = 16;

    /// <summary>Reads a file, or standard input for <c>-</c>.</summary>
    /// <param name="file">The path from the command line.</param>
    /// <param name="charset">The name of its character set; <see langword="null"/> to find it out.</param>
    /// <param name="environment">Folder and standard input.</param>
    /// <exception cref="CliException">It cannot be read, or is no text.</exception>
    public static ListText Read(string file, string? charset, CliEnvironment environment)
    {
        var named = charset is null
            ? null
            : CodePages.Find(charset) ?? throw new CliException(ExitCode.Usage, $"Unknown encoding {charset}. Examples: windows-1252, utf-8.");
        var bytes = file == "-" ? Encoding.UTF8.GetBytes(environment.Input.ReadToEnd()) : ReadFile(file, environment.Folder);
        var (text, guess) = (named ?? SavedText.FindWide(bytes)) is { } encoding && file != "-" ? (encoding.GetString(bytes), null) : Decode(bytes);
        if (text.Contains('\0', StringComparison.Ordinal))
            throw new CliException(ExitCode.Usage, $"{file} is not a text file. If it is a spreadsheet, save it as CSV first.");
        return new ListText($"{Path.GetFileName(file)} (SHA-256 {Convert.ToHexStringLower(SHA256.HashData(bytes))[..HashDigits]})", text.TrimStart('\uFEFF'), guess);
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

    private static (string Text, string? Guess) Decode(byte[] bytes)
    {
        var census = new CodePageCensus();
        census.Add(bytes);

        // An incomplete UTF-8 sequence at the end of the file is counted as invalid only when another byte follows.
        census.Add("\n"u8);
        if (census.Strays == 0)
            return (Encoding.UTF8.GetString(bytes), null);
        var old = CodePages.Guess(census);
        var sample = LegacyText.Decode(census.Word.ToArray(), null, old).Trim();
        return (
            LegacyText.Decode(bytes, null, old),
            $"Characters that are not valid UTF-8 are read as {old.WebName}, as in \"{sample}\". If that is wrong, specify --encoding.");
    }
}

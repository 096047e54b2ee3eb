using System.CommandLine;
using System.CommandLine.Parsing;
using OrleansPim.Formats.ContactTables;

namespace OrleansPim.Cli.Commands;

/// <summary>The subscribers that a command applies to: ids on the command line, in a file, or from standard input.</summary>
internal sealed class SubscriberIds
{
    // A file that is not a list may have no line breaks at all.
    private const int MaximumLineLength = 1_000;

    private readonly CliEnvironment _environment;
    private readonly Argument<string[]> _ids = new("id")
    {
        Description = "The subscribers' ids. Use - to read them from standard input.",
        Arity = ArgumentArity.ZeroOrMore,
    };

    private readonly Option<string> _from = new("--from")
    {
        Description = "A file with one id per line. Blank lines and lines that start with # are skipped.",
        HelpName = "FILE",
    };

    /// <summary>Adds the argument and the option to a command.</summary>
    /// <param name="command">The command.</param>
    /// <param name="environment">Folder and standard input.</param>
    /// <param name="isRequired">Whether omitting the ids is a usage error.</param>
    public SubscriberIds(Command command, CliEnvironment environment, bool isRequired = true)
    {
        _environment = environment;
        command.Arguments.Add(_ids);
        command.Options.Add(_from);
        command.Validators.Add(result =>
        {
            if (isRequired && !IsGiven(result))
                result.AddError("Specify subscriber ids, or a list with --from FILE.");
        });
    }

    /// <summary>Whether the command line has ids or a file of ids.</summary>
    public bool IsGiven(SymbolResult parsed) => parsed.GetValue(_ids) is { Length: > 0 } || parsed.GetValue(_from) is not null;

    /// <summary>Returns the id if the command line names exactly one subscriber; otherwise <see langword="null"/>.</summary>
    public string? FindSingle(ParseResult parsed) =>
        parsed.GetValue(_from) is null && parsed.GetValue(_ids) is [var id] && id != "-" ? id : null;

    /// <summary>Reads all ids in their given order, without duplicates.</summary>
    /// <exception cref="CliException">The file cannot be read, or is not a list of ids.</exception>
    public IReadOnlyList<string> Read(ParseResult parsed)
    {
        var ids = new List<string>();
        foreach (var id in parsed.GetValue(_ids) ?? [])
        {
            if (id == "-")
                ids.AddRange(ReadLines(_environment.Input, "standard input"));
            else
                ids.Add(id);
        }

        if (parsed.GetValue(_from) is { } file)
            ids.AddRange(file == "-" ? ReadLines(_environment.Input, "standard input") : ReadFile(file));
        return [.. ids.Distinct(StringComparer.Ordinal)];
    }

    private List<string> ReadFile(string file)
    {
        try
        {
            // Recognises the byte-order marks of UTF-8 and of UTF-16, which PowerShell writes.
            using var reader = new StreamReader(Path.GetFullPath(file, _environment.Folder));
            return ReadLines(reader, file);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException or ArgumentException)
        {
            throw new CliException(ExitCode.Usage, $"Cannot read the list: {exception.Message}");
        }
    }

    private static List<string> ReadLines(TextReader reader, string source)
    {
        var ids = new List<string>();
        for (var number = 1; reader.ReadLine() is { } line; number++)
        {
            var text = CellText.AsCode(line);
            if (text.Length == 0 || text[0] == '#')
                continue;
            if (text.Length > MaximumLineLength || text.Any(char.IsControl))
                throw new CliException(
                    ExitCode.Usage, $"Line {number} of {source} is not a valid subscriber id. Expected a text file with one id per line. Nothing was changed.");
            ids.Add(text);
        }

        return ids;
    }
}

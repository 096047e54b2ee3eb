using System.CommandLine;
using System.Globalization;
using OrleansPim.Client;

namespace OrleansPim.Cli.Commands;

/// <summary>An option that takes a time, by default in this machine's time zone, and prints its UTC equivalent once.</summary>
internal sealed class MomentOption : Option<string>
{
    private readonly CliEnvironment _environment;
    private bool _isSaid;

    public MomentOption(string name, CliEnvironment environment)
        : base(name)
    {
        _environment = environment;
        HelpName = "TIME";
    }

    /// <summary>Returns the value for the node: a time with its offset. Other text is passed unchanged, because the node validates it.</summary>
    /// <returns><see langword="null"/> if the option was not given.</returns>
    public string? Read(ParseResult parsed)
    {
        var typed = parsed.GetValue(this);
        if (typed is null || RestoreTime.Read(typed, _environment.Time.LocalTimeZone) is not { } moment)
            return typed;
        if (!_isSaid)
        {
            _isSaid = true;
            _environment.Error.WriteLine(string.Create(
                CultureInfo.InvariantCulture, $"{Name} {moment:yyyy-MM-dd HH:mm:ss zzz} is {moment.UtcDateTime:yyyy-MM-dd HH:mm:ss} UTC."));
        }

        return moment.ToString("yyyy-MM-dd'T'HH:mm:ss.FFFFFFFzzz", CultureInfo.InvariantCulture);
    }
}

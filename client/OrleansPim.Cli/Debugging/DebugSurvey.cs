using System.CommandLine;
using System.Net.Sockets;
using OrleansPim.Cli.Connecting;
using OrleansPim.Cli.Output;
using OrleansPim.Client.Administration;

namespace OrleansPim.Cli.Debugging;

/// <summary>Sends a debug request to one process, which passes it on, and then directly to each further address that it did not reach.</summary>
/// <remarks>The token goes only to addresses that the operator or a local cluster's state file names, never to one from a response.</remarks>
internal sealed class DebugSurvey(ConnectionOptions connection, ParseResult parsed, Printer printer, TimeProvider time)
{
    /// <summary>Longer than the sum of the called process's timeouts for verifying the token, writing the audit log and asking the others.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(100);

    /// <summary>Keeps a hung process from taking the whole <see cref="Timeout"/>.</summary>
    private static readonly TimeSpan ProbeTimeout = TimeSpan.FromSeconds(10);

    private readonly List<ProcessDiagnostics> _results = [];

    /// <summary>Returns one result for each process.</summary>
    /// <exception cref="AdministrationException">The first address refused the request, or no address responded.</exception>
    public async Task<IReadOnlyList<ProcessDiagnostics>> RunAsync(
        HttpMethod method, string path, IEnumerable<Uri> others, CancellationToken cancellationToken)
    {
        AdministrationException? failure = null;
        var first = connection.Address(parsed);
        foreach (var address in others.Prepend(first).DistinctBy(address => address.Authority))
        {
            if (_results.Exists(result => result.Administration == address.Authority && result.Problem is null))
                continue;
            try
            {
                foreach (var result in await AskAsync(address, method, path, cancellationToken).ConfigureAwait(false))
                    Merge(result);
            }
            catch (AdministrationException exception)
                when (address != first || exception.Error is AdministrationError.Unreachable or AdministrationError.Unavailable)
            {
                failure ??= exception;
                printer.Hint($"{address.Authority}: {exception.Message}");
                Merge(new ProcessDiagnostics(address.Authority, address.Authority, null) { Problem = Describe(exception.Error) });
            }
        }

        return _results.Count > 0 && (failure is null || _results.Exists(result => result.Problem is null)) ? _results : throw failure ?? Empty();
    }

    // An unreached process is listed under its address, since its name is unknown. A named result for that address replaces the placeholder.
    private void Merge(ProcessDiagnostics result)
    {
        static bool IsNameless(ProcessDiagnostics one) => one.Name == one.Administration;
        var index = _results.FindIndex(known =>
            known.Name == result.Name || ((IsNameless(known) || IsNameless(result)) && known.Administration == result.Administration));
        if (index < 0)
            _results.Add(result);
        else if (_results[index].Problem is not null && !IsNameless(result))
            _results[index] = result;
    }

    private async Task<List<ProcessDiagnostics>> AskAsync(Uri address, HttpMethod method, string path, CancellationToken cancellationToken)
    {
        var (http, client) = connection.Connect(parsed, address, Timeout);
        using (http)
        {
            http.MaxResponseContentBufferSize = (ProcessDiagnostics.MaximumProcesses + 1L) * ProcessDiagnostics.MaximumLength;
            await ProbeAsync(http, cancellationToken).ConfigureAwait(false);
            return await client.Calls.SendAsync<List<ProcessDiagnostics>>(method, path, body: null, cancellationToken).ConfigureAwait(false);
        }
    }

    private async Task ProbeAsync(HttpClient http, CancellationToken cancellationToken)
    {
        using var timeout = new CancellationTokenSource(ProbeTimeout, time);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            using var response = await http.GetAsync(new Uri("health/live", UriKind.Relative), stop.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw new AdministrationException(AdministrationError.Unreachable, $"The process did not respond within {ProbeTimeout.TotalSeconds:0} s.");
        }
        catch (Exception exception) when (exception is HttpRequestException or SocketException)
        {
            // The request itself fails the same way, with the usual explanation.
        }
    }

    // The exception's message may name an operator or quote a URL's credential, so only the console shows it.
    private static string Describe(AdministrationError error) => error switch
    {
        AdministrationError.Unreachable => "Its admin API does not respond.",
        AdministrationError.Denied => "It does not accept the operator's token.",
        AdministrationError.Unavailable => "It cannot verify the operator's token now. The node's own token needs no quorum.",
        _ => "It is a gateway without regions, which only a silo can ask, or it is older than 0.5.0.",
    };

    private static AdministrationException Empty() => new(AdministrationError.Unexpected, "The response lists no process.");
}

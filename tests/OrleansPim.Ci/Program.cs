using System.Globalization;
using System.Runtime.InteropServices;
using OrleansPim.Ci;
using OrleansPim.Ci.Planning;

CultureInfo.DefaultThreadCurrentCulture = CultureInfo.InvariantCulture;
if (args is not ([] or ["full"] or ["full", "--failed"]))
{
    Console.Error.WriteLine("Start this program through 'bash .ci/run [full [--failed]]', which installs and builds what it needs.");
    return 2;
}

using var interruption = new CancellationTokenSource();
using var onInterrupt = PosixSignalRegistration.Create(PosixSignal.SIGINT, Interrupt);
using var onTerminate = PosixSignalRegistration.Create(PosixSignal.SIGTERM, Interrupt);
using var onHangUp = PosixSignalRegistration.Create(PosixSignal.SIGHUP, Interrupt);
try
{
    return await new CiCommand(isFull: args.Contains("full"), repeatsFailed: args.Contains("--failed"), Console.Out).RunAsync(interruption.Token);
}
catch (RefusalException refusal)
{
    Console.Error.WriteLine(refusal.Message);
    return 2;
}
catch (OperationCanceledException) when (interruption.IsCancellationRequested)
{
    Console.Error.WriteLine("The run was interrupted. 'bash .ci/run full --failed' continues a full run.");
    return 130;
}

void Interrupt(PosixSignalContext context)
{
    context.Cancel = true;
    interruption.Cancel();
}

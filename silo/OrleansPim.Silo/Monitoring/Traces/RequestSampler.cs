using System.Diagnostics;
using OpenTelemetry.Trace;

namespace OrleansPim.Silo.Monitoring.Traces;

/// <summary>Samples a fraction of the requests, each with all its spans, and drops background activity.</summary>
/// <remarks>Region inspections and calls between silos occur every second, and each would otherwise start a trace.</remarks>
internal sealed class RequestSampler(double share) : Sampler
{
    /// <summary>Only the gateway's request span starts with this tag.</summary>
    private const string MethodTag = "http.request.method";

    private readonly TraceIdRatioBasedSampler _requests = new(share);

    /// <inheritdoc/>
    public override SamplingResult ShouldSample(in SamplingParameters samplingParameters)
    {
        if (samplingParameters.ParentContext.TraceId != default)
        {
            return new SamplingResult(samplingParameters.ParentContext.TraceFlags.HasFlag(ActivityTraceFlags.Recorded)
                ? SamplingDecision.RecordAndSample
                : SamplingDecision.Drop);
        }

        return samplingParameters.Tags?.Any(tag => tag.Key == MethodTag) == true
            ? _requests.ShouldSample(samplingParameters)
            : new SamplingResult(SamplingDecision.Drop);
    }
}

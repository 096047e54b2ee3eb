namespace OrleansPim.Drills.Workload;

/// <summary>One request of a workload, one line of its history.</summary>
/// <param name="At">When it was sent, in milliseconds since the workload began.</param>
/// <param name="Milliseconds">How long the answer took.</param>
/// <param name="Subscriber">The subscriber's id.</param>
/// <param name="Device">The device's name.</param>
/// <param name="Door">The protocol.</param>
/// <param name="Place">Where it was sent: a gateway's address, or <c>silos of</c> a cluster.</param>
/// <param name="Item">The contact's name.</param>
/// <param name="IsWrite">Whether the request is a write.</param>
/// <param name="RequestId">The id that all attempts of one write share; empty for a read.</param>
/// <param name="Attempt">The attempt number of this request id, from 1.</param>
/// <param name="Status">The HTTP status; 0 if no answer came.</param>
/// <param name="SaysWhenToRetry">Whether the answer had a Retry-After.</param>
/// <param name="Version">The version written or read.</param>
/// <param name="WriteId">The id of the value written or read.</param>
/// <param name="Parent">For a write, the id of the value that it replaces.</param>
internal sealed record RequestRecord(
    double At,
    double Milliseconds,
    string Subscriber,
    string Device,
    string Door,
    string Place,
    string Item,
    bool IsWrite,
    Guid RequestId,
    int Attempt,
    int Status,
    bool SaysWhenToRetry,
    long Version,
    Guid WriteId,
    Guid Parent)
{
    /// <summary>When the request ended, in milliseconds since the workload began.</summary>
    public double End => At + Milliseconds;

    /// <summary>Whether the request got a definite response, which includes a failed precondition.</summary>
    public bool IsAnswered => Status is >= 200 and < 500;

    /// <summary>Whether it is an acknowledged write.</summary>
    public bool IsAcknowledged => IsWrite && Status is >= 200 and < 300;
}

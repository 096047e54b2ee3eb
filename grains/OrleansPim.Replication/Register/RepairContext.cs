using Microsoft.Extensions.Logging;

namespace OrleansPim.Replication.Register;

/// <summary>The dependencies that all repair components share.</summary>
internal sealed record RepairContext(IIdSource Ids, TimeProvider Time, RegisterOptions Options, ReplicaClock Clock, ILogger Logger);

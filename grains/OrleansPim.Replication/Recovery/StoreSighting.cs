using System.Text.Json.Serialization;

namespace OrleansPim.Replication.Recovery;

/// <summary>Represents the observed high-water mark of one region's store.</summary>
/// <param name="Incarnation">The store's incarnation according to the configuration. It is serialized under the name that earlier versions used.</param>
/// <param name="Counter">The store's counter in that incarnation, or 0 if none was read.</param>
public readonly record struct StoreSighting([property: JsonPropertyName("life")] Guid Incarnation, long Counter);

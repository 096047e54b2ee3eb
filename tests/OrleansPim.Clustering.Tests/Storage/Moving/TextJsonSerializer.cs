using System.Text.Json;
using Orleans.Storage;

namespace OrleansPim.Tests.Clustering.Storage.Moving;

/// <summary>Turns states into JSON as an application may that has no use for Newtonsoft's package.</summary>
internal sealed class TextJsonSerializer : IGrainStorageSerializer
{
    public BinaryData Serialize<T>(T? input) => new(JsonSerializer.SerializeToUtf8Bytes(input, JsonSerializerOptions.Web));

    public T Deserialize<T>(BinaryData input) => input.ToObjectFromJson<T>(JsonSerializerOptions.Web)!;
}

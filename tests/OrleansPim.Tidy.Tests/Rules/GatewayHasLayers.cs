namespace OrleansPim.Tests.Tidy.Rules;

/// <summary>The layers of Gateway. The files in no folder register all layers, and so come last.</summary>
internal sealed class GatewayHasLayers() : LayerRule(Project, ["Requests", "Photos", "Feeds", "Dav", "ImportExport", "JsonApi", "Nextcloud", ""])
{
    private const string Project = "client/OrleansPim.Gateway/";

    public override IReadOnlyList<SourceFile> Offenders { get; } =
    [
        new(Project + "Requests/One.cs", "using OrleansPim.Gateway.Dav.Dispatch; class One { DavCall _call; }"),
        new(Project + "Photos/One.cs", "using OrleansPim.Gateway.Feeds; class One { FeedMemory _memory; }"),
        new(Project + "Feeds/One.cs", "class One { object _name = Dav.Rfc4918WebDav.WebDavProperties.DisplayName; }"),
        new(Project + "Dav/Sharing/One.cs", "using OrleansPim.Gateway.ImportExport; class One { FileImport _import; }"),
        new(Project + "ImportExport/One.cs", "using OrleansPim.Gateway.JsonApi; class One { JsonCall _call; }"),
        new(Project + "Elsewhere/One.cs", "class One;"),
    ];
}

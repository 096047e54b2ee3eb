using System.Xml.Linq;

namespace OrleansPim.Tests.Tidy;

/// <summary>One project file: what it references.</summary>
internal sealed class Project
{
    private readonly XDocument _document;

    public Project(string path, string text)
    {
        Path = path;
        Name = System.IO.Path.GetFileNameWithoutExtension(path);
        _document = XDocument.Parse(text);
    }

    /// <summary>Every project of the repository.</summary>
    public static IReadOnlyList<Project> All { get; } =
        [.. Repository.Files(".csproj").Select(path => new Project(path, Repository.Read(path)))];

    /// <summary>The one version of all of them.</summary>
    public static string Version { get; } = XDocument.Parse(Repository.Read("Directory.Build.props")).Descendants("Version").Single().Value;

    /// <summary>Relative to the repository.</summary>
    public string Path { get; }

    /// <summary>The assembly's name.</summary>
    public string Name { get; }

    /// <summary>The namespace of the files in its top folder.</summary>
    public string RootNamespace => _document.Descendants("RootNamespace").SingleOrDefault()?.Value ?? Name;

    /// <summary>Whether it lies under <c>tests/</c>.</summary>
    public bool IsTest => Path.StartsWith("tests/", StringComparison.Ordinal);

    /// <summary>Names of the projects it references.</summary>
    public IEnumerable<string> References => Includes("ProjectReference").Select(System.IO.Path.GetFileNameWithoutExtension)!;

    /// <summary>Names of the packages it references.</summary>
    public IEnumerable<string> Packages => Includes("PackageReference");

    /// <summary>Projects that it publishes although it does not reference them, and whether they are restored before: nobody else does it in a fresh clone.</summary>
    public IEnumerable<(string Path, bool IsRestored)> PublishedAlong => Tasks("Publish")
        .Select(publish => (Path: (string)publish.Attribute("Projects")!, publish))
        .Select(other => (other.Path, Tasks("Restore").Any(restore => (string?)restore.Attribute("Projects") == other.Path && restore.IsBefore(other.publish))));

    /// <summary>Packages that name a version of their own.</summary>
    public IEnumerable<string> OwnVersions => _document.Descendants()
        .Where(element => element.Name.LocalName is "PackageReference" or "PackageVersion"
            && element.Attributes().Concat<XObject>(element.Elements()).Any(IsVersion))
        .Select(element => element.Attribute("Include")?.Value ?? element.ToString());

    private static bool IsVersion(XObject part) =>
        ((part as XAttribute)?.Name ?? (part as XElement)?.Name)?.LocalName is "Version" or "VersionOverride";

    private IEnumerable<XElement> Tasks(string target) => _document.Descendants("MSBuild").Where(task => (string?)task.Attribute("Targets") == target);

    private IEnumerable<string> Includes(string item) => _document.Descendants()
        .Where(element => element.Name.LocalName == item)
        .Select(element => element.Attribute("Include")?.Value.Replace('\\', '/') ?? "")
        .Where(include => include.Length > 0);
}

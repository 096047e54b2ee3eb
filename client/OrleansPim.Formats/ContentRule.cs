namespace OrleansPim.Formats;

/// <summary>The kind of rule that a body violates. Each kind has its own DAV precondition.</summary>
public enum ContentRule
{
    /// <summary>The body's syntax is invalid.</summary>
    Syntax = 1,

    /// <summary>The version or media type is not supported.</summary>
    Supported = 2,

    /// <summary>The body violates the restrictions on a calendar object resource (RFC 4791 section 4.1).</summary>
    ObjectResource = 3,

    /// <summary>The body contains a component that no calendar accepts.</summary>
    Component = 4,
}

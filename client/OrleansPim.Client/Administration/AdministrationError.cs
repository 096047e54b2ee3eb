namespace OrleansPim.Client.Administration;

/// <summary>The reason why an admin API call failed. Each value calls for a different next step.</summary>
public enum AdministrationError
{
    /// <summary>The node sent a response that this version does not understand.</summary>
    Unexpected,

    /// <summary>No node responded at the address.</summary>
    Unreachable,

    /// <summary>The node cannot serve the request now. Retry later.</summary>
    Unavailable,

    /// <summary>The token is missing or wrong.</summary>
    Denied,

    /// <summary>The subscriber or device does not exist.</summary>
    NotFound,

    /// <summary>The resource already exists.</summary>
    Exists,

    /// <summary>The request is invalid. Correct it before retrying.</summary>
    Invalid,

    /// <summary>The action is unsafe or not applicable in the current state. The message says what to do first.</summary>
    Refused,
}

namespace OrleansPim.Ci.Planning;

/// <summary>The run that was asked for cannot be planned. The message says why.</summary>
internal sealed class RefusalException(string message) : Exception(message);

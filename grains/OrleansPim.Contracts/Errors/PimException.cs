namespace OrleansPim.Contracts.Errors;

/// <summary>The base class of the exceptions that a call can throw. Each of the five derived types requires a different reaction from the caller.</summary>
[GenerateSerializer, Alias("pim.PimException")]
public abstract class PimException : Exception
{
    /// <summary>Initializes the exception.</summary>
    /// <param name="message">A sentence for an operator. It must not contain item contents or secrets.</param>
    /// <param name="innerException">The cause.</param>
    private protected PimException(string message, Exception? innerException = null)
        : base(message, innerException)
    {
    }
}

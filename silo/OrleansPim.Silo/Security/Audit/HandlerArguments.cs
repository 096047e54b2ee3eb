using System.Reflection;

namespace OrleansPim.Silo.Security.Audit;

/// <summary>What a route's handler will be called with, for whoever decides before whether it may be.</summary>
/// <param name="context">The call.</param>
/// <remarks>These are the very values: a guard that read the query by itself could understand it in another way, as in <c>grace=0,0</c>.</remarks>
internal sealed class HandlerArguments(EndpointFilterInvocationContext context)
{
    /// <summary>The request.</summary>
    public HttpContext Http => context.HttpContext;

    /// <summary>The value of one parameter.</summary>
    /// <param name="name">The parameter's name in the handler.</param>
    /// <exception cref="InvalidOperationException">The handler has no such parameter.</exception>
    public T? Find<T>(string name)
    {
        var parameters = Http.GetEndpoint()?.Metadata.GetMetadata<MethodInfo>()?.GetParameters() ?? [];
        var index = Array.FindIndex(parameters, parameter => parameter.Name == name);
        if (index < 0)
            throw new InvalidOperationException($"The handler of {Http.Request.Path} has no parameter {name}, by which it is decided who may call it.");
        return context.Arguments[index] is T value ? value : default;
    }
}

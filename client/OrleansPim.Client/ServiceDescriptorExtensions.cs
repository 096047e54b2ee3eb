using Microsoft.Extensions.DependencyInjection;

namespace OrleansPim.Client;

/// <summary>Lets the library wrap a service that Orleans or the host has registered.</summary>
internal static class ServiceDescriptorExtensions
{
    /// <summary>Creates the service that a registration describes.</summary>
    public static TService Create<TService>(this ServiceDescriptor service, IServiceProvider provider) => (TService)(
        service.ImplementationInstance ?? service.ImplementationFactory?.Invoke(provider)
        ?? ActivatorUtilities.CreateInstance(provider, service.ImplementationType!));
}

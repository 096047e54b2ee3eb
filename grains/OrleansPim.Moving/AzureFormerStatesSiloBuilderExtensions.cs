using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using OrleansPim.Clustering.Storage;

namespace OrleansPim.Moving;

/// <summary>Registers the services that list the states in Orleans' Azure grain storage providers.</summary>
public static class AzureFormerStatesSiloBuilderExtensions
{
    /// <summary>Lets <see cref="GrainStateMover"/> find what <c>AddAzureBlobGrainStorage</c> and <c>AddAzureTableGrainStorage</c> have stored.</summary>
    /// <param name="silo">The silo builder.</param>
    public static ISiloBuilder AddAzureFormerStates(this ISiloBuilder silo)
    {
        silo.Services.TryAddEnumerable(ServiceDescriptor.Singleton<IFormerStates, BlobFormerStates>());
        silo.Services.TryAddEnumerable(ServiceDescriptor.Singleton<IFormerStates, TableFormerStates>());
        return silo;
    }
}

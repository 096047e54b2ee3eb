using Microsoft.Extensions.DependencyInjection;

namespace OrleansPim.Drills.Targets;

/// <summary>How the client library finds the silos of a cluster.</summary>
internal interface ISiloDirectory
{
    /// <summary>A description of where the silos are looked up, for error messages.</summary>
    string Place { get; }

    /// <summary>Registers the services that discovery needs; called before Orleans is added.</summary>
    void AddTo(IServiceCollection services);

    /// <summary>Configures the Orleans client to use this discovery.</summary>
    void Configure(IClientBuilder client);
}

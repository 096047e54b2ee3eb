using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;
using OrleansPim.Contracts.Changes;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Items;
using OrleansPim.Tests.Gateway.EndToEnd;

namespace OrleansPim.Tests.Portal.Items;

/// <summary>A gateway whose silo holds back the creation of chosen folders, or a listing, so that a test sees an import in the middle.</summary>
public sealed class ImportGate : IAsyncLifetime, IIncomingGrainCallFilter
{
    private readonly ConcurrentDictionary<string, Stop> _stops = new(), _listings = new();
    private int _folders;

    public ImportGate() => Host = new GatewayHost { Configure = services => services.AddSingleton<IIncomingGrainCallFilter>(this) };

    public GatewayHost Host { get; }

    public ValueTask InitializeAsync() => Host.InitializeAsync();

    public ValueTask DisposeAsync() => Host.DisposeAsync();

    public async Task Invoke(IIncomingGrainCallContext context)
    {
        var stop = (context.Request.GetArgumentCount() > 0 ? context.Request.GetArgument(0) : null) switch
        {
            ChangeRequest { Changes: [CreateCollection creation, ..] } => _stops.GetValueOrDefault(creation.Collection.Name),
            ListRequest when _listings.TryRemove($"{context.TargetId.Key}", out var listing) => listing,
            _ => null,
        };
        if (stop is { IsOpen: false })
        {
            stop.Reached.TrySetResult();
            await stop.Released.Task;
        }

        await context.Invoke();
    }

    /// <summary>An archive of 100 contacts or one album, and then a photo, before whose folder the import stops.</summary>
    internal (byte[] Archive, Stop Stop) NewArchive(bool hasContacts = true)
    {
        var folder = $"Stop {Interlocked.Increment(ref _folders)}";
        var cards = string.Concat(Enumerable.Range(0, 100).Select(number => Owner.Card($"{number}", $"FN:Guest {number}")));
        var first = hasContacts ? ("all.vcf", cards) : ("First/b.jpg", "b");
        return (Imports.Archive(first, ($"{folder}/a.jpg", "a"), ("notes.pdf", "x")), _stops[folder] = new Stop());
    }

    internal Stop HoldNextListing(SubscriberId subscriber) => _listings[subscriber.Value] = new Stop();

    internal sealed class Stop
    {
        public TaskCompletionSource Reached { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public TaskCompletionSource Released { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        /// <summary>Whether later attempts pass, although the first has failed.</summary>
        public bool IsOpen { get; set; }
    }
}

using OrleansPim.TestKit.Simulation;
using OrleansPim.Tests.Lifetimes.People;

namespace OrleansPim.Tests.Lifetimes.Scripts;

/// <summary>Something that can happen in a lifetime. A step whose precondition does not hold does nothing.</summary>
/// <param name="Verb">The first word of its steps.</param>
/// <param name="Weight">How often it is chosen, relative to the others. With 0, it occurs only as a sequel.</param>
/// <param name="Choose">Chooses the other words, separated by spaces.</param>
/// <param name="RunAsync">Takes one step.</param>
internal sealed record StepKind(string Verb, int Weight, Func<Choices, string> Choose, Func<Lifetime, Step, Task> RunAsync)
{
    /// <summary>Whether every lifetime uses it. Each seed enables a random part of the other kinds, so that rare pairs become frequent.</summary>
    public bool IsAlwaysOn { get; init; }

    public bool IsDisaster { get; init; }

    /// <summary>Whether its steps are added to a finished script. A restore does not count them when it goes back.</summary>
    public bool IsInserted { get; init; }

    /// <summary>The verbs of which one follows within a few steps, for the same account.</summary>
    public IReadOnlyList<string> Sequels { get; init; } = [];

    /// <summary>Adapts a step whose first word names an account.</summary>
    public static Func<Lifetime, Step, Task> OfAccount(Func<Lifetime, Account, Step, Task> run) =>
        (life, step) => life.Names.TryGetValue(step.Words[0], out var account) ? run(life, account, step) : Task.CompletedTask;

    /// <summary>Adapts a step whose first two words name an account and a kind of device.</summary>
    public static Func<Lifetime, Step, Task> OfDevice(Func<Lifetime, Device, Step, Task> run) => OfAccount((life, account, step) =>
        account.Devices.Find(device => device.Kind == step.Choice<DeviceKind>(1)) is { } device ? run(life, device, step) : Task.CompletedTask);
}

/// <summary>The random choices for one step.</summary>
/// <param name="Random">Their source.</param>
/// <param name="Name">The account that the step is about.</param>
/// <param name="Devices">The devices of each account.</param>
internal sealed record Choices(SeededRandom Random, string Name, IReadOnlyDictionary<string, DeviceKind[]> Devices)
{
    /// <summary>The account, and one of its devices.</summary>
    public string Device() => $"{Name} {Random.Pick(Devices[Name])}";

    public string OtherName() => Random.Pick([.. Devices.Keys.Where(name => name != Name)]);

    public T Any<T>()
        where T : struct, Enum => Random.Pick(Enum.GetValues<T>());

    /// <summary>A number from 1 to <paramref name="most"/>.</summary>
    public int UpTo(int most) => Random.Next(most) + 1;
}

namespace OrleansPim.Tests.Grains.History;

[Trait("Category", "Slow")]
public sealed class SlowUndoContractTests() : UndoContract(26, 200);

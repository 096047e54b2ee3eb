namespace OrleansPim.Tests.Grains.History;

public sealed class UndoContractTests() : UndoContract(1, 25);

using Xunit.v3;

// These tests start whole nodes and mostly wait for them. More than two at a time would starve each other on a small machine.
[assembly: Parallelization(MaxThreads = 2)]

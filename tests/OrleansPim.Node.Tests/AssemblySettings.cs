using OrleansPim.Tests.Browser;
using OrleansPim.Tests.Stores.S3;
using Xunit.v3;

[assembly: AssemblyFixture(typeof(ChromiumProcess))]
[assembly: AssemblyFixture(typeof(S3Fixture))]

// Many of these tests start a whole node. More than two at a time would starve each other on a small machine.
[assembly: Parallelization(MaxThreads = 2)]

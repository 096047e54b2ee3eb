using OrleansPim.Tests.Browser;

[assembly: AssemblyFixture(typeof(ChromiumProcess))]

using OrleansPim.Tests.Stores.S3;

[assembly: AssemblyFixture(typeof(S3Fixture))]

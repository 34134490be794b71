using SwarmOrleans.Tests.EndToEnd.Harness;
using Xunit.Sdk;
using Xunit.v3;

// A test runs up to six processes, which mostly wait: three classes at a time fit on two cores.
[assembly: Parallelization(Mode = ParallelMode.Collections, MaxThreads = 3)]
[assembly: TestCollectionOrderer(typeof(SharedLabFirst))]
[assembly: AssemblyFixture(typeof(SharedSwarms))]

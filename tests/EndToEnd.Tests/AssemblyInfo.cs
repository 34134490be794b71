using SwarmOrleans.Tests.EndToEnd.Harness;
using Xunit.Sdk;
using Xunit.v3;

// A test often waits for its swarm: three classes at a time keep two cores busy.
[assembly: Parallelization(Mode = ParallelMode.Collections, MaxThreads = 3)]
[assembly: TestCollectionOrderer(typeof(SharedLabFirst))]
[assembly: AssemblyFixture(typeof(SharedSwarms))]

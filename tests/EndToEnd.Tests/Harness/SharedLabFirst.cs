using Xunit.Sdk;
using Xunit.v3;

namespace SwarmOrleans.Tests.EndToEnd.Harness;

/// <summary>The shared lab's tests run one after another and take the longest, so they begin first.</summary>
public sealed class SharedLabFirst : ITestCollectionOrderer
{
    public IReadOnlyCollection<TTestCollection> OrderTestCollections<TTestCollection>(
        IReadOnlyCollection<TTestCollection> testCollections)
        where TTestCollection : ITestCollection =>
    [
        .. testCollections
            .OrderByDescending(collection => collection.TestCollectionClassName == typeof(SharedLabUsers).FullName)
            .ThenBy(collection => collection.TestCollectionDisplayName, StringComparer.Ordinal),
    ];
}

namespace SwarmOrleans.Store.Tables;

/// <summary>The secondary indexes (STO-7). Those of low selectivity hold only objects with pending work.</summary>
internal enum IndexName
{
    TaskByService,
    TaskByNode,
    TaskWithoutService,
    TaskUnsettled,
    TaskLostInSlot,
    TaskBySecret,
    TaskByConfig,
    TaskByNetwork,
    ServiceBySecret,
    ServiceByConfig,
    ServiceByNetwork,
    ServicePerNode,
    ServiceRebalancing,
    NodeByRole,
    NodeByMembership,
    SessionByManager,
    TaskUsingNetwork,
    ClaimByVolume,
    ClaimByNode,
    ClaimByService,
    CopyByVolume,
    CopyByNode,
    OperationActive,
    ResourceByKind,
    HolderOfKey,
    Count,
}

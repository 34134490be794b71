<!-- Generated: run CodecDirectivesTests with UPDATE_DIRECTIVES=1. -->
<Directives>
  <Application>
    <Assembly Name="Orleans.Core">
      <Type Name="OrleansCodeGen.Orleans.Codec_GrainState`1[[System.ReadOnlyMemory`1[[System.Byte,System.Private.CoreLib]],System.Private.CoreLib]]" Dynamic="Required All" />
      <Type Name="OrleansCodeGen.Orleans.Copier_GrainState`1[[System.ReadOnlyMemory`1[[System.Byte,System.Private.CoreLib]],System.Private.CoreLib]]" Dynamic="Required All" />
      <Type Name="OrleansCodeGen.Orleans.Storage.Codec_Invokable_IMemoryStorageGrain_GrainReference_45659318_1`1[[System.ReadOnlyMemory`1[[System.Byte,System.Private.CoreLib]],System.Private.CoreLib]]" Dynamic="Required All" />
      <Type Name="OrleansCodeGen.Orleans.Storage.Codec_Invokable_IMemoryStorageGrain_GrainReference_7AABA8EE_1`1[[System.ReadOnlyMemory`1[[System.Byte,System.Private.CoreLib]],System.Private.CoreLib]]" Dynamic="Required All" />
      <Type Name="OrleansCodeGen.Orleans.Storage.Codec_Invokable_IMemoryStorageGrain_GrainReference_7CC6CA25_1`1[[System.ReadOnlyMemory`1[[System.Byte,System.Private.CoreLib]],System.Private.CoreLib]]" Dynamic="Required All" />
      <Type Name="OrleansCodeGen.Orleans.Storage.Codec_Invokable_IMemoryStorageGrain_GrainReference_B7CADD03_1`1[[System.ReadOnlyMemory`1[[System.Byte,System.Private.CoreLib]],System.Private.CoreLib]]" Dynamic="Required All" />
      <Type Name="OrleansCodeGen.Orleans.Storage.Codec_Invokable_IMemoryStorageGrain_GrainReference_C35A3029_1`1[[System.ReadOnlyMemory`1[[System.Byte,System.Private.CoreLib]],System.Private.CoreLib]]" Dynamic="Required All" />
      <Type Name="OrleansCodeGen.Orleans.Storage.Codec_Invokable_IMemoryStorageGrain_GrainReference_D4AA4A76_1`1[[System.ReadOnlyMemory`1[[System.Byte,System.Private.CoreLib]],System.Private.CoreLib]]" Dynamic="Required All" />
      <Type Name="OrleansCodeGen.Orleans.Storage.Copier_Invokable_IMemoryStorageGrain_GrainReference_45659318_1`1[[System.ReadOnlyMemory`1[[System.Byte,System.Private.CoreLib]],System.Private.CoreLib]]" Dynamic="Required All" />
      <Type Name="OrleansCodeGen.Orleans.Storage.Copier_Invokable_IMemoryStorageGrain_GrainReference_7AABA8EE_1`1[[System.ReadOnlyMemory`1[[System.Byte,System.Private.CoreLib]],System.Private.CoreLib]]" Dynamic="Required All" />
      <Type Name="OrleansCodeGen.Orleans.Storage.Copier_Invokable_IMemoryStorageGrain_GrainReference_7CC6CA25_1`1[[System.ReadOnlyMemory`1[[System.Byte,System.Private.CoreLib]],System.Private.CoreLib]]" Dynamic="Required All" />
      <Type Name="OrleansCodeGen.Orleans.Storage.Copier_Invokable_IMemoryStorageGrain_GrainReference_B7CADD03_1`1[[System.ReadOnlyMemory`1[[System.Byte,System.Private.CoreLib]],System.Private.CoreLib]]" Dynamic="Required All" />
      <Type Name="OrleansCodeGen.Orleans.Storage.Copier_Invokable_IMemoryStorageGrain_GrainReference_C35A3029_1`1[[System.ReadOnlyMemory`1[[System.Byte,System.Private.CoreLib]],System.Private.CoreLib]]" Dynamic="Required All" />
      <Type Name="OrleansCodeGen.Orleans.Storage.Copier_Invokable_IMemoryStorageGrain_GrainReference_D4AA4A76_1`1[[System.ReadOnlyMemory`1[[System.Byte,System.Private.CoreLib]],System.Private.CoreLib]]" Dynamic="Required All" />
    </Assembly>
    <Assembly Name="Orleans.Runtime">
      <Type Name="OrleansCodeGen.Orleans.Runtime.Codec_DirectoryResult`1[[System.Boolean,System.Private.CoreLib]]" Dynamic="Required All" />
      <Type Name="OrleansCodeGen.Orleans.Runtime.Copier_DirectoryResult`1[[System.Boolean,System.Private.CoreLib]]" Dynamic="Required All" />
    </Assembly>
    <Assembly Name="Orleans.Serialization">
      <Type Name="Orleans.Serialization.Activators.DefaultValueTypeActivator`1[[Orleans.Placement.Rebalancing.RebalancingReport,Orleans.Core]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Activators.DefaultValueTypeActivator`1[[Orleans.Placement.Rebalancing.RebalancingStatistics,Orleans.Core]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Cloning.ShallowCopier`1[[Orleans.GrainDirectory.AddressAndTag,Orleans.Core]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Cloning.ShallowCopier`1[[Orleans.Metadata.MajorMinorVersion,Orleans.Core.Abstractions]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Cloning.ShallowCopier`1[[Orleans.Placement.Rebalancing.RebalancingReport,Orleans.Core]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Cloning.ShallowCopier`1[[Orleans.Placement.Rebalancing.RebalancingStatistics,Orleans.Core]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Cloning.ShallowCopier`1[[Orleans.Placement.Repartitioning.CandidateConnectedVertex,Orleans.Core]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Cloning.ShallowCopier`1[[Orleans.Placement.Repartitioning.Edge,Orleans.Core]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Cloning.ShallowCopier`1[[Orleans.Placement.Repartitioning.EdgeVertex,Orleans.Core]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Cloning.ShallowCopier`1[[Orleans.Runtime.ActivationId,Orleans.Core.Abstractions]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Cloning.ShallowCopier`1[[Orleans.Runtime.CorrelationId,Orleans.Core]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Cloning.ShallowCopier`1[[Orleans.Runtime.GrainCallCancellationRequest,Orleans.Runtime]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Cloning.ShallowCopier`1[[Orleans.Runtime.GrainCallFrequency,Orleans.Core]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Cloning.ShallowCopier`1[[Orleans.Runtime.GrainCancellationTokenSurrogate,Orleans.Core]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Cloning.ShallowCopier`1[[Orleans.Runtime.GrainDirectory.RingRange,Orleans.Runtime]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Cloning.ShallowCopier`1[[Orleans.Runtime.GrainDirectory.RingRangeCollection,Orleans.Runtime]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Cloning.ShallowCopier`1[[Orleans.Runtime.GrainId,Orleans.Core.Abstractions]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Cloning.ShallowCopier`1[[Orleans.Runtime.GrainInterfaceType,Orleans.Core.Abstractions]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Cloning.ShallowCopier`1[[Orleans.Runtime.GrainReferenceSurrogate,Orleans.Core.Abstractions]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Cloning.ShallowCopier`1[[Orleans.Runtime.GrainType,Orleans.Core.Abstractions]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Cloning.ShallowCopier`1[[Orleans.Runtime.IdSpan,Orleans.Core.Abstractions]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Cloning.ShallowCopier`1[[Orleans.Runtime.IndirectProbeResponse,Orleans.Core]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Cloning.ShallowCopier`1[[Orleans.Runtime.ManifestHash,Orleans.Core]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Cloning.ShallowCopier`1[[Orleans.Runtime.MembershipVersion,Orleans.Core.Abstractions]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Cloning.ShallowCopier`1[[Orleans.Runtime.MigratedRequestRoute,Orleans.Runtime]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Cloning.ShallowCopier`1[[Orleans.Runtime.Placement.Rebalancing.ActivationRebalancerWorker+RebalancerState,Orleans.Runtime]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Cloning.ShallowCopier`1[[Orleans.Runtime.QualifiedStreamId,Orleans.Streaming]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Cloning.ShallowCopier`1[[Orleans.Runtime.StreamId,Orleans.Streaming]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Cloning.ShallowCopier`1[[Orleans.Runtime.TickStatus,Orleans.Reminders]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Cloning.ShallowCopier`1[[Orleans.Serialization.Codecs.CultureInfoSurrogate,Orleans.Serialization]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Cloning.ShallowCopier`1[[Orleans.Serialization.Codecs.VersionSurrogate,Orleans.Serialization]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Cloning.ShallowCopier`1[[Orleans.Statistics.EnvironmentStatistics,Orleans.Core.Abstractions]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Cloning.ShallowCopier`1[[Orleans.Streams.QueueId,Orleans.Streaming]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Cloning.ShallowCopier`1[[SwarmOrleans.GrainInterfaces.RequestPoint,GrainInterfaces]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Cloning.ShallowCopier`1[[SwarmOrleans.GrainInterfaces.UsagePoint,GrainInterfaces]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Cloning.ShallowCopier`1[[SwarmOrleans.Silo.Reconciling.ReconcileResult,Silo]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Codecs.ArrayCodec`1[[Orleans.Placement.Rebalancing.RebalancingStatistics,Orleans.Core]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Codecs.ArrayCodec`1[[Orleans.Placement.Repartitioning.CandidateConnectedVertex,Orleans.Core]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Codecs.ArrayCodec`1[[Orleans.Runtime.GrainDirectory.RingRange,Orleans.Runtime]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Codecs.ArrayCodec`1[[Orleans.Runtime.GrainId,Orleans.Core.Abstractions]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Codecs.ArrayCodec`1[[Orleans.Runtime.GrainInterfaceType,Orleans.Core.Abstractions]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Codecs.ArrayCodec`1[[Orleans.Runtime.GrainType,Orleans.Core.Abstractions]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Codecs.ArrayCodec`1[[Orleans.Runtime.ManifestHash,Orleans.Core]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Codecs.ArrayCodec`1[[SwarmOrleans.GrainInterfaces.RequestPoint,GrainInterfaces]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Codecs.ArrayCodec`1[[SwarmOrleans.GrainInterfaces.UsagePoint,GrainInterfaces]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Codecs.ArrayCodec`1[[System.Int32,System.Private.CoreLib]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Codecs.ArrayCodec`1[[System.Int64,System.Private.CoreLib]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Codecs.ArrayCodec`1[[System.ReadOnlyMemory`1[[System.Byte,System.Private.CoreLib]],System.Private.CoreLib]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Codecs.ArrayCodec`1[[System.UInt64,System.Private.CoreLib]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Codecs.ArrayCodec`1[[System.ValueTuple`2[[Orleans.Placement.Repartitioning.Edge,Orleans.Core],[System.UInt64,System.Private.CoreLib]],System.Private.CoreLib]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Codecs.ArrayCodec`1[[System.ValueTuple`2[[System.Collections.Immutable.ImmutableHashSet`1[[Orleans.Runtime.GrainId,Orleans.Core.Abstractions]],System.Collections.Immutable],[System.Int64,System.Private.CoreLib]],System.Private.CoreLib]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Codecs.ArrayCodec`1[[System.ValueTuple`2[[System.Int64,System.Private.CoreLib],[System.Int64,System.Private.CoreLib]],System.Private.CoreLib]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Codecs.ArrayCopier`1[[Orleans.Placement.Rebalancing.RebalancingStatistics,Orleans.Core]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Codecs.ArrayCopier`1[[Orleans.Placement.Repartitioning.CandidateConnectedVertex,Orleans.Core]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Codecs.ArrayCopier`1[[Orleans.Runtime.GrainDirectory.RingRange,Orleans.Runtime]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Codecs.ArrayCopier`1[[Orleans.Runtime.GrainId,Orleans.Core.Abstractions]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Codecs.ArrayCopier`1[[Orleans.Runtime.GrainInterfaceType,Orleans.Core.Abstractions]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Codecs.ArrayCopier`1[[Orleans.Runtime.GrainType,Orleans.Core.Abstractions]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Codecs.ArrayCopier`1[[Orleans.Runtime.ManifestHash,Orleans.Core]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Codecs.ArrayCopier`1[[SwarmOrleans.GrainInterfaces.RequestPoint,GrainInterfaces]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Codecs.ArrayCopier`1[[System.Int32,System.Private.CoreLib]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Codecs.ArrayCopier`1[[System.Int64,System.Private.CoreLib]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Codecs.ArrayCopier`1[[System.ReadOnlyMemory`1[[System.Byte,System.Private.CoreLib]],System.Private.CoreLib]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Codecs.ArrayCopier`1[[System.ValueTuple`2[[Orleans.Placement.Repartitioning.Edge,Orleans.Core],[System.UInt64,System.Private.CoreLib]],System.Private.CoreLib]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Codecs.ArrayCopier`1[[System.ValueTuple`2[[System.Collections.Immutable.ImmutableHashSet`1[[Orleans.Runtime.GrainId,Orleans.Core.Abstractions]],System.Collections.Immutable],[System.Int64,System.Private.CoreLib]],System.Private.CoreLib]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Codecs.ArrayCopier`1[[System.ValueTuple`2[[System.Int64,System.Private.CoreLib],[System.Int64,System.Private.CoreLib]],System.Private.CoreLib]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Codecs.ArraySegmentCodec`1[[System.Byte,System.Private.CoreLib]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Codecs.ArraySegmentCopier`1[[System.Byte,System.Private.CoreLib]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Codecs.DictionaryCodec`2[[Orleans.Runtime.GrainInterfaceType,Orleans.Core.Abstractions],[Orleans.Metadata.GrainInterfaceProperties,Orleans.Core.Abstractions]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Codecs.DictionaryCodec`2[[Orleans.Runtime.GrainInterfaceType,Orleans.Core.Abstractions],[Orleans.Versions.Compatibility.CompatibilityStrategy,Orleans.Core.Abstractions]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Codecs.DictionaryCodec`2[[Orleans.Runtime.GrainInterfaceType,Orleans.Core.Abstractions],[Orleans.Versions.Selector.VersionSelectorStrategy,Orleans.Core.Abstractions]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Codecs.DictionaryCodec`2[[Orleans.Runtime.GrainType,Orleans.Core.Abstractions],[Orleans.Metadata.GrainProperties,Orleans.Core.Abstractions]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Codecs.DictionaryCodec`2[[Orleans.Runtime.SiloAddress,Orleans.Core.Abstractions],[Orleans.Runtime.ManifestHash,Orleans.Core]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Codecs.DictionaryCodec`2[[Orleans.Runtime.SiloAddress,Orleans.Core.Abstractions],[Orleans.Runtime.SiloStatus,Orleans.Core]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Codecs.DictionaryCodec`2[[Orleans.Runtime.SiloAddress,Orleans.Core.Abstractions],[System.Int64,System.Private.CoreLib]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Codecs.DictionaryCodec`2[[Orleans.Runtime.SiloAddress,Orleans.Core.Abstractions],[System.ValueTuple`2[[System.Collections.Immutable.ImmutableHashSet`1[[Orleans.Runtime.GrainId,Orleans.Core.Abstractions]],System.Collections.Immutable],[System.Int64,System.Private.CoreLib]],System.Private.CoreLib]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Codecs.DictionaryCodec`2[[System.Int64,System.Private.CoreLib],[SwarmOrleans.GrainInterfaces.RequestSample,GrainInterfaces]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Codecs.DictionaryCodec`2[[System.String,System.Private.CoreLib],[System.ValueTuple`2[[System.Int32,System.Private.CoreLib],[System.Int32,System.Private.CoreLib]],System.Private.CoreLib]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Codecs.DictionaryCopier`2[[Orleans.Runtime.GrainInterfaceType,Orleans.Core.Abstractions],[Orleans.Metadata.GrainInterfaceProperties,Orleans.Core.Abstractions]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Codecs.DictionaryCopier`2[[Orleans.Runtime.GrainInterfaceType,Orleans.Core.Abstractions],[Orleans.Versions.Compatibility.CompatibilityStrategy,Orleans.Core.Abstractions]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Codecs.DictionaryCopier`2[[Orleans.Runtime.GrainInterfaceType,Orleans.Core.Abstractions],[Orleans.Versions.Selector.VersionSelectorStrategy,Orleans.Core.Abstractions]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Codecs.DictionaryCopier`2[[Orleans.Runtime.GrainType,Orleans.Core.Abstractions],[Orleans.Metadata.GrainProperties,Orleans.Core.Abstractions]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Codecs.DictionaryCopier`2[[Orleans.Runtime.SiloAddress,Orleans.Core.Abstractions],[Orleans.Runtime.ManifestHash,Orleans.Core]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Codecs.DictionaryCopier`2[[Orleans.Runtime.SiloAddress,Orleans.Core.Abstractions],[Orleans.Runtime.SiloStatus,Orleans.Core]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Codecs.DictionaryCopier`2[[Orleans.Runtime.SiloAddress,Orleans.Core.Abstractions],[System.Int64,System.Private.CoreLib]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Codecs.DictionaryCopier`2[[Orleans.Runtime.SiloAddress,Orleans.Core.Abstractions],[System.ValueTuple`2[[System.Collections.Immutable.ImmutableHashSet`1[[Orleans.Runtime.GrainId,Orleans.Core.Abstractions]],System.Collections.Immutable],[System.Int64,System.Private.CoreLib]],System.Private.CoreLib]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Codecs.DictionaryCopier`2[[System.Int64,System.Private.CoreLib],[SwarmOrleans.GrainInterfaces.RequestSample,GrainInterfaces]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Codecs.ImmutableArrayCodec`1[[Orleans.Placement.Rebalancing.RebalancingStatistics,Orleans.Core]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Codecs.ImmutableArrayCodec`1[[Orleans.Placement.Repartitioning.CandidateConnectedVertex,Orleans.Core]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Codecs.ImmutableArrayCodec`1[[Orleans.Runtime.GrainDirectory.RingRange,Orleans.Runtime]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Codecs.ImmutableArrayCodec`1[[Orleans.Runtime.GrainId,Orleans.Core.Abstractions]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Codecs.ImmutableArrayCodec`1[[System.ValueTuple`2[[Orleans.Placement.Repartitioning.Edge,Orleans.Core],[System.UInt64,System.Private.CoreLib]],System.Private.CoreLib]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Codecs.ImmutableArrayCopier`1[[Orleans.Placement.Rebalancing.RebalancingStatistics,Orleans.Core]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Codecs.ImmutableArrayCopier`1[[Orleans.Placement.Repartitioning.CandidateConnectedVertex,Orleans.Core]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Codecs.ImmutableArrayCopier`1[[Orleans.Runtime.GrainDirectory.RingRange,Orleans.Runtime]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Codecs.ImmutableArrayCopier`1[[Orleans.Runtime.GrainId,Orleans.Core.Abstractions]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Codecs.ImmutableArrayCopier`1[[System.ValueTuple`2[[Orleans.Placement.Repartitioning.Edge,Orleans.Core],[System.UInt64,System.Private.CoreLib]],System.Private.CoreLib]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Codecs.ImmutableDictionaryCodec`2[[Orleans.Runtime.GrainInterfaceType,Orleans.Core.Abstractions],[Orleans.Metadata.GrainInterfaceProperties,Orleans.Core.Abstractions]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Codecs.ImmutableDictionaryCodec`2[[Orleans.Runtime.GrainType,Orleans.Core.Abstractions],[Orleans.Metadata.GrainProperties,Orleans.Core.Abstractions]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Codecs.ImmutableDictionaryCodec`2[[Orleans.Runtime.SiloAddress,Orleans.Core.Abstractions],[Orleans.Runtime.ManifestHash,Orleans.Core]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Codecs.ImmutableDictionaryCodec`2[[Orleans.Runtime.SiloAddress,Orleans.Core.Abstractions],[System.Int64,System.Private.CoreLib]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Codecs.ImmutableDictionaryCodec`2[[Orleans.Runtime.SiloAddress,Orleans.Core.Abstractions],[System.ValueTuple`2[[System.Collections.Immutable.ImmutableHashSet`1[[Orleans.Runtime.GrainId,Orleans.Core.Abstractions]],System.Collections.Immutable],[System.Int64,System.Private.CoreLib]],System.Private.CoreLib]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Codecs.ImmutableDictionaryCopier`2[[Orleans.Runtime.GrainInterfaceType,Orleans.Core.Abstractions],[Orleans.Metadata.GrainInterfaceProperties,Orleans.Core.Abstractions]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Codecs.ImmutableDictionaryCopier`2[[Orleans.Runtime.GrainType,Orleans.Core.Abstractions],[Orleans.Metadata.GrainProperties,Orleans.Core.Abstractions]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Codecs.ImmutableDictionaryCopier`2[[Orleans.Runtime.SiloAddress,Orleans.Core.Abstractions],[Orleans.Runtime.ManifestHash,Orleans.Core]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Codecs.ImmutableDictionaryCopier`2[[Orleans.Runtime.SiloAddress,Orleans.Core.Abstractions],[System.Int64,System.Private.CoreLib]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Codecs.ImmutableDictionaryCopier`2[[Orleans.Runtime.SiloAddress,Orleans.Core.Abstractions],[System.ValueTuple`2[[System.Collections.Immutable.ImmutableHashSet`1[[Orleans.Runtime.GrainId,Orleans.Core.Abstractions]],System.Collections.Immutable],[System.Int64,System.Private.CoreLib]],System.Private.CoreLib]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Codecs.ImmutableHashSetCodec`1[[Orleans.Runtime.GrainId,Orleans.Core.Abstractions]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Codecs.ImmutableHashSetCopier`1[[Orleans.Runtime.GrainId,Orleans.Core.Abstractions]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Codecs.ListCodec`1[[Orleans.GrainDirectory.AddressAndTag,Orleans.Core]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Codecs.ListCodec`1[[Orleans.Providers.MemoryMessageData,Orleans.Streaming]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Codecs.ListCodec`1[[Orleans.Runtime.GrainCallCancellationRequest,Orleans.Runtime]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Codecs.ListCodec`1[[Orleans.Runtime.GrainCallFrequency,Orleans.Core]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Codecs.ListCodec`1[[Orleans.Runtime.GrainId,Orleans.Core.Abstractions]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Codecs.ListCodec`1[[Orleans.Runtime.GrainInterfaceType,Orleans.Core.Abstractions]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Codecs.ListCodec`1[[Orleans.Runtime.GrainMigrationPackage,Orleans.Runtime]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Codecs.ListCodec`1[[Orleans.Runtime.GrainType,Orleans.Core.Abstractions]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Codecs.ListCodec`1[[Orleans.Runtime.ManifestHash,Orleans.Core]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Codecs.ListCodec`1[[Orleans.Runtime.MigratedRequestRoute,Orleans.Runtime]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Codecs.ListCodec`1[[SwarmOrleans.GrainInterfaces.UsagePoint,GrainInterfaces]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Codecs.ListCodec`1[[System.Int64,System.Private.CoreLib]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Codecs.ListCodec`1[[System.ReadOnlyMemory`1[[System.Byte,System.Private.CoreLib]],System.Private.CoreLib]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Codecs.ListCodec`1[[System.ValueTuple`2[[Orleans.Runtime.GrainId,Orleans.Core.Abstractions],[System.Int32,System.Private.CoreLib]],System.Private.CoreLib]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Codecs.ListCodec`1[[System.ValueTuple`2[[System.Collections.Immutable.ImmutableHashSet`1[[Orleans.Runtime.GrainId,Orleans.Core.Abstractions]],System.Collections.Immutable],[System.Int64,System.Private.CoreLib]],System.Private.CoreLib]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Codecs.ListCopier`1[[Orleans.GrainDirectory.AddressAndTag,Orleans.Core]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Codecs.ListCopier`1[[Orleans.Providers.MemoryMessageData,Orleans.Streaming]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Codecs.ListCopier`1[[Orleans.Runtime.GrainCallFrequency,Orleans.Core]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Codecs.ListCopier`1[[Orleans.Runtime.GrainId,Orleans.Core.Abstractions]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Codecs.ListCopier`1[[Orleans.Runtime.GrainInterfaceType,Orleans.Core.Abstractions]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Codecs.ListCopier`1[[Orleans.Runtime.GrainType,Orleans.Core.Abstractions]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Codecs.ListCopier`1[[Orleans.Runtime.ManifestHash,Orleans.Core]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Codecs.ListCopier`1[[SwarmOrleans.GrainInterfaces.UsagePoint,GrainInterfaces]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Codecs.ListCopier`1[[System.Int64,System.Private.CoreLib]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Codecs.ListCopier`1[[System.ReadOnlyMemory`1[[System.Byte,System.Private.CoreLib]],System.Private.CoreLib]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Codecs.ListCopier`1[[System.ValueTuple`2[[Orleans.Runtime.GrainId,Orleans.Core.Abstractions],[System.Int32,System.Private.CoreLib]],System.Private.CoreLib]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Codecs.ListCopier`1[[System.ValueTuple`2[[System.Collections.Immutable.ImmutableHashSet`1[[Orleans.Runtime.GrainId,Orleans.Core.Abstractions]],System.Collections.Immutable],[System.Int64,System.Private.CoreLib]],System.Private.CoreLib]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Codecs.MemoryCodec`1[[System.Byte,System.Private.CoreLib]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Codecs.MemoryCopier`1[[System.Byte,System.Private.CoreLib]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Codecs.NullableCodec`1[[Orleans.Streams.StreamSubscriptionStartPosition,Orleans.Streaming]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Codecs.NullableCodec`1[[SwarmOrleans.GrainInterfaces.UsagePoint,GrainInterfaces]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Codecs.NullableCodec`1[[System.DateTimeOffset,System.Private.CoreLib]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Codecs.NullableCodec`1[[System.Int64,System.Private.CoreLib]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Codecs.NullableCodec`1[[System.Single,System.Private.CoreLib]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Codecs.NullableCodec`1[[System.TimeSpan,System.Private.CoreLib]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Codecs.ReadOnlyMemoryCodec`1[[System.Byte,System.Private.CoreLib]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Codecs.ReadOnlyMemoryCopier`1[[System.Byte,System.Private.CoreLib]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Codecs.TupleCodec`2[[Orleans.Runtime.SiloAddress,Orleans.Core.Abstractions],[System.DateTime,System.Private.CoreLib]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Codecs.TupleCodec`3[[Orleans.Runtime.GrainId,Orleans.Core.Abstractions],[System.String,System.Private.CoreLib],[System.Int32,System.Private.CoreLib]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Codecs.TupleCopier`2[[Orleans.Runtime.SiloAddress,Orleans.Core.Abstractions],[System.DateTime,System.Private.CoreLib]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Codecs.TupleCopier`3[[Orleans.Runtime.GrainId,Orleans.Core.Abstractions],[System.String,System.Private.CoreLib],[System.Int32,System.Private.CoreLib]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Codecs.ValueTupleCodec`2[[Orleans.Placement.Repartitioning.Edge,Orleans.Core],[System.UInt64,System.Private.CoreLib]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Codecs.ValueTupleCodec`2[[Orleans.Runtime.GrainId,Orleans.Core.Abstractions],[System.Int32,System.Private.CoreLib]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Codecs.ValueTupleCodec`2[[System.Collections.Immutable.ImmutableHashSet`1[[Orleans.Runtime.GrainId,Orleans.Core.Abstractions]],System.Collections.Immutable],[System.Int64,System.Private.CoreLib]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Codecs.ValueTupleCodec`2[[System.Int32,System.Private.CoreLib],[System.Int32,System.Private.CoreLib]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Codecs.ValueTupleCodec`2[[System.Int64,System.Private.CoreLib],[System.Int64,System.Private.CoreLib]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Codecs.ValueTupleCopier`2[[Orleans.Placement.Repartitioning.Edge,Orleans.Core],[System.UInt64,System.Private.CoreLib]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Codecs.ValueTupleCopier`2[[Orleans.Runtime.GrainId,Orleans.Core.Abstractions],[System.Int32,System.Private.CoreLib]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Codecs.ValueTupleCopier`2[[System.Collections.Immutable.ImmutableHashSet`1[[Orleans.Runtime.GrainId,Orleans.Core.Abstractions]],System.Collections.Immutable],[System.Int64,System.Private.CoreLib]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Codecs.ValueTupleCopier`2[[System.Int32,System.Private.CoreLib],[System.Int32,System.Private.CoreLib]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Codecs.ValueTupleCopier`2[[System.Int64,System.Private.CoreLib],[System.Int64,System.Private.CoreLib]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Invocation.PooledResponseCodec`1[[Orleans.Concurrency.Immutable`1[[System.Collections.Generic.List`1[[Orleans.Runtime.GrainAddress,Orleans.Core.Abstractions]],System.Private.CoreLib]],Orleans.Core.Abstractions]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Invocation.PooledResponseCodec`1[[Orleans.Concurrency.Immutable`1[[System.Collections.Generic.List`1[[Orleans.Runtime.GrainId,Orleans.Core.Abstractions]],System.Private.CoreLib]],Orleans.Core.Abstractions]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Invocation.PooledResponseCodec`1[[Orleans.GrainDirectory.AddressAndTag,Orleans.Core]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Invocation.PooledResponseCodec`1[[Orleans.Placement.Rebalancing.RebalancingReport,Orleans.Core]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Invocation.PooledResponseCodec`1[[Orleans.Runtime.DirectoryResult`1[[Orleans.Runtime.GrainAddress,Orleans.Core.Abstractions]],Orleans.Runtime]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Invocation.PooledResponseCodec`1[[Orleans.Runtime.DirectoryResult`1[[System.Boolean,System.Private.CoreLib]],Orleans.Runtime]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Invocation.PooledResponseCodec`1[[Orleans.Runtime.IndirectProbeResponse,Orleans.Core]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Invocation.PooledResponseCodec`1[[Orleans.Runtime.ManifestHash,Orleans.Core]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Invocation.PooledResponseCodec`1[[SwarmOrleans.Silo.Reconciling.ReconcileResult,Silo]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Invocation.PooledResponseCodec`1[[System.Boolean,System.Private.CoreLib]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Invocation.PooledResponseCodec`1[[System.Collections.Immutable.ImmutableArray`1[[System.ValueTuple`2[[Orleans.Placement.Repartitioning.Edge,Orleans.Core],[System.UInt64,System.Private.CoreLib]],System.Private.CoreLib]],System.Collections.Immutable]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Invocation.PooledResponseCodec`1[[System.Int32,System.Private.CoreLib]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Invocation.PooledResponseCopier`1[[Orleans.Concurrency.Immutable`1[[System.Collections.Generic.List`1[[Orleans.Runtime.GrainAddress,Orleans.Core.Abstractions]],System.Private.CoreLib]],Orleans.Core.Abstractions]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Invocation.PooledResponseCopier`1[[Orleans.Concurrency.Immutable`1[[System.Collections.Generic.List`1[[Orleans.Runtime.GrainId,Orleans.Core.Abstractions]],System.Private.CoreLib]],Orleans.Core.Abstractions]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Invocation.PooledResponseCopier`1[[Orleans.GrainDirectory.AddressAndTag,Orleans.Core]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Invocation.PooledResponseCopier`1[[Orleans.Placement.Rebalancing.RebalancingReport,Orleans.Core]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Invocation.PooledResponseCopier`1[[Orleans.Runtime.DirectoryResult`1[[Orleans.Runtime.GrainAddress,Orleans.Core.Abstractions]],Orleans.Runtime]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Invocation.PooledResponseCopier`1[[Orleans.Runtime.DirectoryResult`1[[System.Boolean,System.Private.CoreLib]],Orleans.Runtime]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Invocation.PooledResponseCopier`1[[Orleans.Runtime.IndirectProbeResponse,Orleans.Core]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Invocation.PooledResponseCopier`1[[Orleans.Runtime.ManifestHash,Orleans.Core]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Invocation.PooledResponseCopier`1[[SwarmOrleans.Silo.Reconciling.ReconcileResult,Silo]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Invocation.PooledResponseCopier`1[[System.Boolean,System.Private.CoreLib]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Invocation.PooledResponseCopier`1[[System.Collections.Immutable.ImmutableArray`1[[System.ValueTuple`2[[Orleans.Placement.Repartitioning.Edge,Orleans.Core],[System.UInt64,System.Private.CoreLib]],System.Private.CoreLib]],System.Collections.Immutable]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.Invocation.PooledResponseCopier`1[[System.Int32,System.Private.CoreLib]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.ServiceCollectionExtensions+ActivatorHolder`1[[Orleans.Placement.Rebalancing.RebalancingReport,Orleans.Core]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.ServiceCollectionExtensions+ActivatorHolder`1[[Orleans.Placement.Rebalancing.RebalancingStatistics,Orleans.Core]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.ServiceCollectionExtensions+CopierHolder`1[[Orleans.Concurrency.Immutable`1[[System.Collections.Generic.List`1[[Orleans.Runtime.GrainAddress,Orleans.Core.Abstractions]],System.Private.CoreLib]],Orleans.Core.Abstractions]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.ServiceCollectionExtensions+CopierHolder`1[[Orleans.Concurrency.Immutable`1[[System.Collections.Generic.List`1[[Orleans.Runtime.GrainId,Orleans.Core.Abstractions]],System.Private.CoreLib]],Orleans.Core.Abstractions]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.ServiceCollectionExtensions+CopierHolder`1[[Orleans.GrainDirectory.AddressAndTag,Orleans.Core]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.ServiceCollectionExtensions+CopierHolder`1[[Orleans.Placement.Rebalancing.RebalancingReport,Orleans.Core]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.ServiceCollectionExtensions+CopierHolder`1[[Orleans.Placement.Rebalancing.RebalancingStatistics,Orleans.Core]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.ServiceCollectionExtensions+CopierHolder`1[[Orleans.Placement.Repartitioning.CandidateConnectedVertex,Orleans.Core]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.ServiceCollectionExtensions+CopierHolder`1[[Orleans.Placement.Repartitioning.Edge,Orleans.Core]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.ServiceCollectionExtensions+CopierHolder`1[[Orleans.Providers.MemoryMessageData,Orleans.Streaming]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.ServiceCollectionExtensions+CopierHolder`1[[Orleans.Runtime.DirectoryResult`1[[Orleans.Runtime.GrainAddress,Orleans.Core.Abstractions]],Orleans.Runtime]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.ServiceCollectionExtensions+CopierHolder`1[[Orleans.Runtime.DirectoryResult`1[[System.Boolean,System.Private.CoreLib]],Orleans.Runtime]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.ServiceCollectionExtensions+CopierHolder`1[[Orleans.Runtime.GrainCallFrequency,Orleans.Core]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.ServiceCollectionExtensions+CopierHolder`1[[Orleans.Runtime.GrainDirectory.RingRange,Orleans.Runtime]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.ServiceCollectionExtensions+CopierHolder`1[[Orleans.Runtime.GrainId,Orleans.Core.Abstractions]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.ServiceCollectionExtensions+CopierHolder`1[[Orleans.Runtime.GrainInterfaceType,Orleans.Core.Abstractions]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.ServiceCollectionExtensions+CopierHolder`1[[Orleans.Runtime.GrainType,Orleans.Core.Abstractions]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.ServiceCollectionExtensions+CopierHolder`1[[Orleans.Runtime.IndirectProbeResponse,Orleans.Core]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.ServiceCollectionExtensions+CopierHolder`1[[Orleans.Runtime.ManifestHash,Orleans.Core]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.ServiceCollectionExtensions+CopierHolder`1[[Orleans.Runtime.SiloStatus,Orleans.Core]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.ServiceCollectionExtensions+CopierHolder`1[[SwarmOrleans.GrainInterfaces.RequestPoint,GrainInterfaces]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.ServiceCollectionExtensions+CopierHolder`1[[SwarmOrleans.GrainInterfaces.UsagePoint,GrainInterfaces]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.ServiceCollectionExtensions+CopierHolder`1[[SwarmOrleans.Silo.Reconciling.ReconcileResult,Silo]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.ServiceCollectionExtensions+CopierHolder`1[[System.ArraySegment`1[[System.Byte,System.Private.CoreLib]],System.Private.CoreLib]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.ServiceCollectionExtensions+CopierHolder`1[[System.Boolean,System.Private.CoreLib]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.ServiceCollectionExtensions+CopierHolder`1[[System.Byte,System.Private.CoreLib]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.ServiceCollectionExtensions+CopierHolder`1[[System.Collections.Immutable.ImmutableArray`1[[System.ValueTuple`2[[Orleans.Placement.Repartitioning.Edge,Orleans.Core],[System.UInt64,System.Private.CoreLib]],System.Private.CoreLib]],System.Collections.Immutable]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.ServiceCollectionExtensions+CopierHolder`1[[System.DateTime,System.Private.CoreLib]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.ServiceCollectionExtensions+CopierHolder`1[[System.Int32,System.Private.CoreLib]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.ServiceCollectionExtensions+CopierHolder`1[[System.Int64,System.Private.CoreLib]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.ServiceCollectionExtensions+CopierHolder`1[[System.ReadOnlyMemory`1[[System.Byte,System.Private.CoreLib]],System.Private.CoreLib]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.ServiceCollectionExtensions+CopierHolder`1[[System.UInt64,System.Private.CoreLib]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.ServiceCollectionExtensions+CopierHolder`1[[System.ValueTuple`2[[Orleans.Placement.Repartitioning.Edge,Orleans.Core],[System.UInt64,System.Private.CoreLib]],System.Private.CoreLib]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.ServiceCollectionExtensions+CopierHolder`1[[System.ValueTuple`2[[Orleans.Runtime.GrainId,Orleans.Core.Abstractions],[System.Int32,System.Private.CoreLib]],System.Private.CoreLib]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.ServiceCollectionExtensions+CopierHolder`1[[System.ValueTuple`2[[System.Collections.Immutable.ImmutableHashSet`1[[Orleans.Runtime.GrainId,Orleans.Core.Abstractions]],System.Collections.Immutable],[System.Int64,System.Private.CoreLib]],System.Private.CoreLib]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.ServiceCollectionExtensions+CopierHolder`1[[System.ValueTuple`2[[System.Int64,System.Private.CoreLib],[System.Int64,System.Private.CoreLib]],System.Private.CoreLib]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.ServiceCollectionExtensions+FieldCodecHolder`1[[Orleans.Concurrency.Immutable`1[[System.Collections.Generic.List`1[[Orleans.Runtime.GrainAddress,Orleans.Core.Abstractions]],System.Private.CoreLib]],Orleans.Core.Abstractions]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.ServiceCollectionExtensions+FieldCodecHolder`1[[Orleans.Concurrency.Immutable`1[[System.Collections.Generic.List`1[[Orleans.Runtime.GrainId,Orleans.Core.Abstractions]],System.Private.CoreLib]],Orleans.Core.Abstractions]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.ServiceCollectionExtensions+FieldCodecHolder`1[[Orleans.DurableJobs.DurableJobRunStatus,Orleans.DurableJobs]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.ServiceCollectionExtensions+FieldCodecHolder`1[[Orleans.GrainDirectory.AddressAndTag,Orleans.Core]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.ServiceCollectionExtensions+FieldCodecHolder`1[[Orleans.GrainDirectory.UnregistrationCause,Orleans.Core]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.ServiceCollectionExtensions+FieldCodecHolder`1[[Orleans.Placement.Rebalancing.RebalancingReport,Orleans.Core]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.ServiceCollectionExtensions+FieldCodecHolder`1[[Orleans.Placement.Rebalancing.RebalancingStatistics,Orleans.Core]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.ServiceCollectionExtensions+FieldCodecHolder`1[[Orleans.Placement.Repartitioning.CandidateConnectedVertex,Orleans.Core]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.ServiceCollectionExtensions+FieldCodecHolder`1[[Orleans.Placement.Repartitioning.Edge,Orleans.Core]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.ServiceCollectionExtensions+FieldCodecHolder`1[[Orleans.Providers.MemoryMessageData,Orleans.Streaming]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.ServiceCollectionExtensions+FieldCodecHolder`1[[Orleans.Providers.Streams.Common.PersistentStreamProviderCommand,Orleans.Streaming]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.ServiceCollectionExtensions+FieldCodecHolder`1[[Orleans.Providers.Streams.Generator.GeneratedEvent+GeneratedEventType,Orleans.Streaming]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.ServiceCollectionExtensions+FieldCodecHolder`1[[Orleans.Runtime.DirectoryResult`1[[Orleans.Runtime.GrainAddress,Orleans.Core.Abstractions]],Orleans.Runtime]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.ServiceCollectionExtensions+FieldCodecHolder`1[[Orleans.Runtime.DirectoryResult`1[[System.Boolean,System.Private.CoreLib]],Orleans.Runtime]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.ServiceCollectionExtensions+FieldCodecHolder`1[[Orleans.Runtime.GrainCallCancellationRequest,Orleans.Runtime]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.ServiceCollectionExtensions+FieldCodecHolder`1[[Orleans.Runtime.GrainCallFrequency,Orleans.Core]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.ServiceCollectionExtensions+FieldCodecHolder`1[[Orleans.Runtime.GrainDirectory.RingRange,Orleans.Runtime]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.ServiceCollectionExtensions+FieldCodecHolder`1[[Orleans.Runtime.GrainId,Orleans.Core.Abstractions]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.ServiceCollectionExtensions+FieldCodecHolder`1[[Orleans.Runtime.GrainInterfaceType,Orleans.Core.Abstractions]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.ServiceCollectionExtensions+FieldCodecHolder`1[[Orleans.Runtime.GrainMigrationPackage,Orleans.Runtime]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.ServiceCollectionExtensions+FieldCodecHolder`1[[Orleans.Runtime.GrainType,Orleans.Core.Abstractions]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.ServiceCollectionExtensions+FieldCodecHolder`1[[Orleans.Runtime.IndirectProbeResponse,Orleans.Core]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.ServiceCollectionExtensions+FieldCodecHolder`1[[Orleans.Runtime.ManifestHash,Orleans.Core]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.ServiceCollectionExtensions+FieldCodecHolder`1[[Orleans.Runtime.Messaging.NetworkProtocolVersion,Orleans.Core]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.ServiceCollectionExtensions+FieldCodecHolder`1[[Orleans.Runtime.MigratedRequestRoute,Orleans.Runtime]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.ServiceCollectionExtensions+FieldCodecHolder`1[[Orleans.Runtime.SiloStatus,Orleans.Core]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.ServiceCollectionExtensions+FieldCodecHolder`1[[Orleans.Serialization.Buffers.PooledBuffer,Orleans.Serialization]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.ServiceCollectionExtensions+FieldCodecHolder`1[[Orleans.Streams.PubSubSubscriptionState+SubscriptionStates,Orleans.Streaming]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.ServiceCollectionExtensions+FieldCodecHolder`1[[Orleans.Streams.StreamConsumerDataState,Orleans.Streaming]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.ServiceCollectionExtensions+FieldCodecHolder`1[[Orleans.Streams.StreamSubscriptionStartPosition,Orleans.Streaming]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.ServiceCollectionExtensions+FieldCodecHolder`1[[SwarmOrleans.GrainInterfaces.RequestPoint,GrainInterfaces]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.ServiceCollectionExtensions+FieldCodecHolder`1[[SwarmOrleans.GrainInterfaces.UsagePoint,GrainInterfaces]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.ServiceCollectionExtensions+FieldCodecHolder`1[[SwarmOrleans.Silo.Reconciling.ReconcileResult,Silo]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.ServiceCollectionExtensions+FieldCodecHolder`1[[System.ArraySegment`1[[System.Byte,System.Private.CoreLib]],System.Private.CoreLib]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.ServiceCollectionExtensions+FieldCodecHolder`1[[System.Boolean,System.Private.CoreLib]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.ServiceCollectionExtensions+FieldCodecHolder`1[[System.Byte,System.Private.CoreLib]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.ServiceCollectionExtensions+FieldCodecHolder`1[[System.Collections.Immutable.ImmutableArray`1[[Orleans.Metadata.GrainManifest,Orleans.Core.Abstractions]],System.Collections.Immutable]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.ServiceCollectionExtensions+FieldCodecHolder`1[[System.Collections.Immutable.ImmutableArray`1[[Orleans.Placement.Rebalancing.RebalancingStatistics,Orleans.Core]],System.Collections.Immutable]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.ServiceCollectionExtensions+FieldCodecHolder`1[[System.Collections.Immutable.ImmutableArray`1[[Orleans.Placement.Repartitioning.CandidateConnectedVertex,Orleans.Core]],System.Collections.Immutable]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.ServiceCollectionExtensions+FieldCodecHolder`1[[System.Collections.Immutable.ImmutableArray`1[[Orleans.Placement.Repartitioning.CandidateVertex,Orleans.Core]],System.Collections.Immutable]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.ServiceCollectionExtensions+FieldCodecHolder`1[[System.Collections.Immutable.ImmutableArray`1[[Orleans.Runtime.ClusterMember,Orleans.Runtime]],System.Collections.Immutable]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.ServiceCollectionExtensions+FieldCodecHolder`1[[System.Collections.Immutable.ImmutableArray`1[[Orleans.Runtime.GrainDirectory.RingRange,Orleans.Runtime]],System.Collections.Immutable]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.ServiceCollectionExtensions+FieldCodecHolder`1[[System.Collections.Immutable.ImmutableArray`1[[Orleans.Runtime.GrainId,Orleans.Core.Abstractions]],System.Collections.Immutable]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.ServiceCollectionExtensions+FieldCodecHolder`1[[System.Collections.Immutable.ImmutableArray`1[[System.ValueTuple`2[[Orleans.Placement.Repartitioning.Edge,Orleans.Core],[System.UInt64,System.Private.CoreLib]],System.Private.CoreLib]],System.Collections.Immutable]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.ServiceCollectionExtensions+FieldCodecHolder`1[[System.DateTime,System.Private.CoreLib]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.ServiceCollectionExtensions+FieldCodecHolder`1[[System.DateTimeOffset,System.Private.CoreLib]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.ServiceCollectionExtensions+FieldCodecHolder`1[[System.Int32,System.Private.CoreLib]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.ServiceCollectionExtensions+FieldCodecHolder`1[[System.Int64,System.Private.CoreLib]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.ServiceCollectionExtensions+FieldCodecHolder`1[[System.ReadOnlyMemory`1[[System.Byte,System.Private.CoreLib]],System.Private.CoreLib]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.ServiceCollectionExtensions+FieldCodecHolder`1[[System.Single,System.Private.CoreLib]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.ServiceCollectionExtensions+FieldCodecHolder`1[[System.TimeSpan,System.Private.CoreLib]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.ServiceCollectionExtensions+FieldCodecHolder`1[[System.UInt64,System.Private.CoreLib]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.ServiceCollectionExtensions+FieldCodecHolder`1[[System.ValueTuple`2[[Orleans.Placement.Repartitioning.Edge,Orleans.Core],[System.UInt64,System.Private.CoreLib]],System.Private.CoreLib]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.ServiceCollectionExtensions+FieldCodecHolder`1[[System.ValueTuple`2[[Orleans.Runtime.GrainId,Orleans.Core.Abstractions],[System.Int32,System.Private.CoreLib]],System.Private.CoreLib]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.ServiceCollectionExtensions+FieldCodecHolder`1[[System.ValueTuple`2[[System.Collections.Immutable.ImmutableHashSet`1[[Orleans.Runtime.GrainId,Orleans.Core.Abstractions]],System.Collections.Immutable],[System.Int64,System.Private.CoreLib]],System.Private.CoreLib]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.ServiceCollectionExtensions+FieldCodecHolder`1[[System.ValueTuple`2[[System.Int32,System.Private.CoreLib],[System.Int32,System.Private.CoreLib]],System.Private.CoreLib]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.ServiceCollectionExtensions+FieldCodecHolder`1[[System.ValueTuple`2[[System.Int64,System.Private.CoreLib],[System.Int64,System.Private.CoreLib]],System.Private.CoreLib]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.ServiceCollectionExtensions+ValueSerializerHolder`1[[Orleans.Runtime.GrainCancellationTokenSurrogate,Orleans.Core]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.ServiceCollectionExtensions+ValueSerializerHolder`1[[Orleans.Runtime.GrainReferenceSurrogate,Orleans.Core.Abstractions]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.ServiceCollectionExtensions+ValueSerializerHolder`1[[Orleans.Serialization.AggregateExceptionSurrogate,Orleans.Serialization]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.ServiceCollectionExtensions+ValueSerializerHolder`1[[Orleans.Serialization.Codecs.ArrayListSurrogate,Orleans.Serialization]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.ServiceCollectionExtensions+ValueSerializerHolder`1[[Orleans.Serialization.Codecs.ConcurrentDictionarySurrogate`2[[Orleans.Runtime.GuidId,Orleans.Core.Abstractions],[Orleans.Streams.IStreamSubscriptionHandle,Orleans.Streaming]],Orleans.Serialization]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.ServiceCollectionExtensions+ValueSerializerHolder`1[[Orleans.Serialization.Codecs.CultureInfoSurrogate,Orleans.Serialization]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.ServiceCollectionExtensions+ValueSerializerHolder`1[[Orleans.Serialization.Codecs.ImmutableArraySurrogate`1[[Orleans.Metadata.GrainManifest,Orleans.Core.Abstractions]],Orleans.Serialization]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.ServiceCollectionExtensions+ValueSerializerHolder`1[[Orleans.Serialization.Codecs.ImmutableArraySurrogate`1[[Orleans.Placement.Rebalancing.RebalancingStatistics,Orleans.Core]],Orleans.Serialization]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.ServiceCollectionExtensions+ValueSerializerHolder`1[[Orleans.Serialization.Codecs.ImmutableArraySurrogate`1[[Orleans.Placement.Repartitioning.CandidateConnectedVertex,Orleans.Core]],Orleans.Serialization]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.ServiceCollectionExtensions+ValueSerializerHolder`1[[Orleans.Serialization.Codecs.ImmutableArraySurrogate`1[[Orleans.Placement.Repartitioning.CandidateVertex,Orleans.Core]],Orleans.Serialization]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.ServiceCollectionExtensions+ValueSerializerHolder`1[[Orleans.Serialization.Codecs.ImmutableArraySurrogate`1[[Orleans.Runtime.ClusterMember,Orleans.Runtime]],Orleans.Serialization]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.ServiceCollectionExtensions+ValueSerializerHolder`1[[Orleans.Serialization.Codecs.ImmutableArraySurrogate`1[[Orleans.Runtime.GrainDirectory.RingRange,Orleans.Runtime]],Orleans.Serialization]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.ServiceCollectionExtensions+ValueSerializerHolder`1[[Orleans.Serialization.Codecs.ImmutableArraySurrogate`1[[Orleans.Runtime.GrainId,Orleans.Core.Abstractions]],Orleans.Serialization]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.ServiceCollectionExtensions+ValueSerializerHolder`1[[Orleans.Serialization.Codecs.ImmutableArraySurrogate`1[[System.ValueTuple`2[[Orleans.Placement.Repartitioning.Edge,Orleans.Core],[System.UInt64,System.Private.CoreLib]],System.Private.CoreLib]],Orleans.Serialization]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.ServiceCollectionExtensions+ValueSerializerHolder`1[[Orleans.Serialization.Codecs.ImmutableDictionarySurrogate`2[[Orleans.Runtime.GrainInterfaceType,Orleans.Core.Abstractions],[Orleans.Metadata.GrainInterfaceProperties,Orleans.Core.Abstractions]],Orleans.Serialization]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.ServiceCollectionExtensions+ValueSerializerHolder`1[[Orleans.Serialization.Codecs.ImmutableDictionarySurrogate`2[[Orleans.Runtime.GrainType,Orleans.Core.Abstractions],[Orleans.Metadata.GrainProperties,Orleans.Core.Abstractions]],Orleans.Serialization]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.ServiceCollectionExtensions+ValueSerializerHolder`1[[Orleans.Serialization.Codecs.ImmutableDictionarySurrogate`2[[Orleans.Runtime.SiloAddress,Orleans.Core.Abstractions],[Orleans.MembershipEntry,Orleans.Core]],Orleans.Serialization]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.ServiceCollectionExtensions+ValueSerializerHolder`1[[Orleans.Serialization.Codecs.ImmutableDictionarySurrogate`2[[Orleans.Runtime.SiloAddress,Orleans.Core.Abstractions],[Orleans.Metadata.GrainManifest,Orleans.Core.Abstractions]],Orleans.Serialization]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.ServiceCollectionExtensions+ValueSerializerHolder`1[[Orleans.Serialization.Codecs.ImmutableDictionarySurrogate`2[[Orleans.Runtime.SiloAddress,Orleans.Core.Abstractions],[Orleans.Runtime.ClusterMember,Orleans.Runtime]],Orleans.Serialization]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.ServiceCollectionExtensions+ValueSerializerHolder`1[[Orleans.Serialization.Codecs.ImmutableDictionarySurrogate`2[[Orleans.Runtime.SiloAddress,Orleans.Core.Abstractions],[Orleans.Runtime.ManifestHash,Orleans.Core]],Orleans.Serialization]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.ServiceCollectionExtensions+ValueSerializerHolder`1[[Orleans.Serialization.Codecs.ImmutableDictionarySurrogate`2[[Orleans.Runtime.SiloAddress,Orleans.Core.Abstractions],[System.Int64,System.Private.CoreLib]],Orleans.Serialization]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.ServiceCollectionExtensions+ValueSerializerHolder`1[[Orleans.Serialization.Codecs.ImmutableDictionarySurrogate`2[[Orleans.Runtime.SiloAddress,Orleans.Core.Abstractions],[System.ValueTuple`2[[System.Collections.Immutable.ImmutableHashSet`1[[Orleans.Runtime.GrainId,Orleans.Core.Abstractions]],System.Collections.Immutable],[System.Int64,System.Private.CoreLib]],System.Private.CoreLib]],Orleans.Serialization]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.ServiceCollectionExtensions+ValueSerializerHolder`1[[Orleans.Serialization.Codecs.ImmutableDictionarySurrogate`2[[System.String,System.Private.CoreLib],[System.String,System.Private.CoreLib]],Orleans.Serialization]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.ServiceCollectionExtensions+ValueSerializerHolder`1[[Orleans.Serialization.Codecs.ImmutableHashSetSurrogate`1[[Orleans.Runtime.GrainId,Orleans.Core.Abstractions]],Orleans.Serialization]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.ServiceCollectionExtensions+ValueSerializerHolder`1[[Orleans.Serialization.Codecs.NameValueCollectionSurrogate,Orleans.Serialization]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.ServiceCollectionExtensions+ValueSerializerHolder`1[[Orleans.Serialization.Codecs.ReadOnlyCollectionSurrogate`1[[System.Exception,System.Private.CoreLib]],Orleans.Serialization]]" Dynamic="Required All" />
      <Type Name="Orleans.Serialization.ServiceCollectionExtensions+ValueSerializerHolder`1[[Orleans.Serialization.Codecs.VersionSurrogate,Orleans.Serialization]]" Dynamic="Required All" />
      <Type Name="OrleansCodeGen.Orleans.Serialization.Codecs.Codec_ImmutableArraySurrogate`1[[Orleans.Placement.Rebalancing.RebalancingStatistics,Orleans.Core]]" Dynamic="Required All" />
      <Type Name="OrleansCodeGen.Orleans.Serialization.Codecs.Codec_ImmutableArraySurrogate`1[[Orleans.Placement.Repartitioning.CandidateConnectedVertex,Orleans.Core]]" Dynamic="Required All" />
      <Type Name="OrleansCodeGen.Orleans.Serialization.Codecs.Codec_ImmutableArraySurrogate`1[[Orleans.Runtime.GrainDirectory.RingRange,Orleans.Runtime]]" Dynamic="Required All" />
      <Type Name="OrleansCodeGen.Orleans.Serialization.Codecs.Codec_ImmutableArraySurrogate`1[[Orleans.Runtime.GrainId,Orleans.Core.Abstractions]]" Dynamic="Required All" />
      <Type Name="OrleansCodeGen.Orleans.Serialization.Codecs.Codec_ImmutableArraySurrogate`1[[System.ValueTuple`2[[Orleans.Placement.Repartitioning.Edge,Orleans.Core],[System.UInt64,System.Private.CoreLib]],System.Private.CoreLib]]" Dynamic="Required All" />
      <Type Name="OrleansCodeGen.Orleans.Serialization.Codecs.Codec_ImmutableDictionarySurrogate`2[[Orleans.Runtime.GrainInterfaceType,Orleans.Core.Abstractions],[Orleans.Metadata.GrainInterfaceProperties,Orleans.Core.Abstractions]]" Dynamic="Required All" />
      <Type Name="OrleansCodeGen.Orleans.Serialization.Codecs.Codec_ImmutableDictionarySurrogate`2[[Orleans.Runtime.GrainType,Orleans.Core.Abstractions],[Orleans.Metadata.GrainProperties,Orleans.Core.Abstractions]]" Dynamic="Required All" />
      <Type Name="OrleansCodeGen.Orleans.Serialization.Codecs.Codec_ImmutableDictionarySurrogate`2[[Orleans.Runtime.SiloAddress,Orleans.Core.Abstractions],[Orleans.Runtime.ManifestHash,Orleans.Core]]" Dynamic="Required All" />
      <Type Name="OrleansCodeGen.Orleans.Serialization.Codecs.Codec_ImmutableDictionarySurrogate`2[[Orleans.Runtime.SiloAddress,Orleans.Core.Abstractions],[System.Int64,System.Private.CoreLib]]" Dynamic="Required All" />
      <Type Name="OrleansCodeGen.Orleans.Serialization.Codecs.Codec_ImmutableDictionarySurrogate`2[[Orleans.Runtime.SiloAddress,Orleans.Core.Abstractions],[System.ValueTuple`2[[System.Collections.Immutable.ImmutableHashSet`1[[Orleans.Runtime.GrainId,Orleans.Core.Abstractions]],System.Collections.Immutable],[System.Int64,System.Private.CoreLib]],System.Private.CoreLib]]" Dynamic="Required All" />
      <Type Name="OrleansCodeGen.Orleans.Serialization.Codecs.Codec_ImmutableHashSetSurrogate`1[[Orleans.Runtime.GrainId,Orleans.Core.Abstractions]]" Dynamic="Required All" />
      <Type Name="OrleansCodeGen.Orleans.Serialization.Codecs.Copier_ImmutableArraySurrogate`1[[Orleans.Placement.Rebalancing.RebalancingStatistics,Orleans.Core]]" Dynamic="Required All" />
      <Type Name="OrleansCodeGen.Orleans.Serialization.Codecs.Copier_ImmutableArraySurrogate`1[[Orleans.Placement.Repartitioning.CandidateConnectedVertex,Orleans.Core]]" Dynamic="Required All" />
      <Type Name="OrleansCodeGen.Orleans.Serialization.Codecs.Copier_ImmutableArraySurrogate`1[[Orleans.Runtime.GrainDirectory.RingRange,Orleans.Runtime]]" Dynamic="Required All" />
      <Type Name="OrleansCodeGen.Orleans.Serialization.Codecs.Copier_ImmutableArraySurrogate`1[[Orleans.Runtime.GrainId,Orleans.Core.Abstractions]]" Dynamic="Required All" />
      <Type Name="OrleansCodeGen.Orleans.Serialization.Codecs.Copier_ImmutableArraySurrogate`1[[System.ValueTuple`2[[Orleans.Placement.Repartitioning.Edge,Orleans.Core],[System.UInt64,System.Private.CoreLib]],System.Private.CoreLib]]" Dynamic="Required All" />
      <Type Name="OrleansCodeGen.Orleans.Serialization.Codecs.Copier_ImmutableDictionarySurrogate`2[[Orleans.Runtime.GrainInterfaceType,Orleans.Core.Abstractions],[Orleans.Metadata.GrainInterfaceProperties,Orleans.Core.Abstractions]]" Dynamic="Required All" />
      <Type Name="OrleansCodeGen.Orleans.Serialization.Codecs.Copier_ImmutableDictionarySurrogate`2[[Orleans.Runtime.GrainType,Orleans.Core.Abstractions],[Orleans.Metadata.GrainProperties,Orleans.Core.Abstractions]]" Dynamic="Required All" />
      <Type Name="OrleansCodeGen.Orleans.Serialization.Codecs.Copier_ImmutableDictionarySurrogate`2[[Orleans.Runtime.SiloAddress,Orleans.Core.Abstractions],[Orleans.Runtime.ManifestHash,Orleans.Core]]" Dynamic="Required All" />
      <Type Name="OrleansCodeGen.Orleans.Serialization.Codecs.Copier_ImmutableDictionarySurrogate`2[[Orleans.Runtime.SiloAddress,Orleans.Core.Abstractions],[System.Int64,System.Private.CoreLib]]" Dynamic="Required All" />
      <Type Name="OrleansCodeGen.Orleans.Serialization.Codecs.Copier_ImmutableDictionarySurrogate`2[[Orleans.Runtime.SiloAddress,Orleans.Core.Abstractions],[System.ValueTuple`2[[System.Collections.Immutable.ImmutableHashSet`1[[Orleans.Runtime.GrainId,Orleans.Core.Abstractions]],System.Collections.Immutable],[System.Int64,System.Private.CoreLib]],System.Private.CoreLib]]" Dynamic="Required All" />
      <Type Name="OrleansCodeGen.Orleans.Serialization.Codecs.Copier_ImmutableHashSetSurrogate`1[[Orleans.Runtime.GrainId,Orleans.Core.Abstractions]]" Dynamic="Required All" />
    </Assembly>
    <Assembly Name="System.Collections">
      <Type Name="System.Collections.Generic.SortedDictionary`2" />
      <Type Name="System.Collections.Generic.SortedList`2" />
      <Type Name="System.Collections.Generic.SortedSet`1" />
      <Type Name="System.Collections.Generic.Stack`1" />
    </Assembly>
    <Assembly Name="System.Collections.Concurrent">
      <Type Name="System.Collections.Concurrent.ConcurrentDictionary`2" />
    </Assembly>
    <Assembly Name="System.Collections.Immutable">
      <Type Name="System.Collections.Frozen.FrozenDictionary`2" />
      <Type Name="System.Collections.Frozen.FrozenSet`1" />
      <Type Name="System.Collections.Immutable.ImmutableArray`1" />
      <Type Name="System.Collections.Immutable.ImmutableDictionary`2" />
      <Type Name="System.Collections.Immutable.ImmutableHashSet`1" />
      <Type Name="System.Collections.Immutable.ImmutableList`1" />
      <Type Name="System.Collections.Immutable.ImmutableQueue`1" />
      <Type Name="System.Collections.Immutable.ImmutableSortedDictionary`2" />
      <Type Name="System.Collections.Immutable.ImmutableSortedSet`1" />
      <Type Name="System.Collections.Immutable.ImmutableStack`1" />
    </Assembly>
    <Assembly Name="System.Private.CoreLib">
      <Type Name="System.ArraySegment`1" />
      <Type Name="System.Collections.Concurrent.ConcurrentQueue`1" />
      <Type Name="System.Collections.Generic.Comparer`1" />
      <Type Name="System.Collections.Generic.Dictionary`2" />
      <Type Name="System.Collections.Generic.EqualityComparer`1" />
      <Type Name="System.Collections.Generic.HashSet`1" />
      <Type Name="System.Collections.Generic.ICollection`1" />
      <Type Name="System.Collections.Generic.IDictionary`2" />
      <Type Name="System.Collections.Generic.IEnumerable`1" />
      <Type Name="System.Collections.Generic.IList`1" />
      <Type Name="System.Collections.Generic.IReadOnlyCollection`1" />
      <Type Name="System.Collections.Generic.IReadOnlyDictionary`2" />
      <Type Name="System.Collections.Generic.IReadOnlyList`1" />
      <Type Name="System.Collections.Generic.IReadOnlySet`1" />
      <Type Name="System.Collections.Generic.ISet`1" />
      <Type Name="System.Collections.Generic.KeyValuePair`2" />
      <Type Name="System.Collections.Generic.List`1" />
      <Type Name="System.Collections.Generic.Queue`1" />
      <Type Name="System.Collections.ObjectModel.Collection`1" />
      <Type Name="System.Collections.ObjectModel.ReadOnlyCollection`1" />
      <Type Name="System.Collections.ObjectModel.ReadOnlyDictionary`2" />
      <Type Name="System.Memory`1" />
      <Type Name="System.Nullable`1" />
      <Type Name="System.ReadOnlyMemory`1" />
      <Type Name="System.Tuple`1" />
      <Type Name="System.Tuple`2" />
      <Type Name="System.Tuple`3" />
      <Type Name="System.Tuple`4" />
      <Type Name="System.Tuple`5" />
      <Type Name="System.Tuple`6" />
      <Type Name="System.Tuple`7" />
      <Type Name="System.Tuple`8" />
      <Type Name="System.ValueTuple`1" />
      <Type Name="System.ValueTuple`2" />
      <Type Name="System.ValueTuple`3" />
      <Type Name="System.ValueTuple`4" />
      <Type Name="System.ValueTuple`5" />
      <Type Name="System.ValueTuple`6" />
      <Type Name="System.ValueTuple`7" />
      <Type Name="System.ValueTuple`8" />
    </Assembly>
  </Application>
</Directives>

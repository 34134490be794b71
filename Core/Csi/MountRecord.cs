namespace SwarmOrleans.Csi;

/// <summary>A cluster volume that may be mounted on this node, with everything needed to unmount it without a manager.</summary>
public sealed record MountRecord(string Id, string CsiVolumeId, string PublicationId, CsiEndpoint Plugin);

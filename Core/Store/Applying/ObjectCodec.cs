using Google.Protobuf;
using Google.Protobuf.Collections;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Store.Applying;

/// <summary>Objects to bytes and back, by kind.</summary>
internal static class ObjectCodec
{
    /// <exception cref="InvalidDataException">The kind is not known to this version.</exception>
    public static IStoreObject Parse(ObjectKind kind, ByteString content) => Parse(kind, content.Span);

    /// <summary>The message as bytes. Unlike the library's own call it makes no stream object for each.</summary>
    public static byte[] ToBytes(IMessage message)
    {
        var bytes = new byte[message.CalculateSize()];
        message.WriteTo(bytes.AsSpan());
        return bytes;
    }

    private static IStoreObject Parse(ObjectKind kind, ReadOnlySpan<byte> content) => kind switch
    {
        ObjectKind.Node => Node.Parser.ParseFrom(content),
        ObjectKind.Service => Service.Parser.ParseFrom(content),
        ObjectKind.Task => SwarmTask.Parser.ParseFrom(content),
        ObjectKind.Network => Network.Parser.ParseFrom(content),
        ObjectKind.Cluster => Cluster.Parser.ParseFrom(content),
        ObjectKind.Secret => Secret.Parser.ParseFrom(content),
        ObjectKind.Resource => Resource.Parser.ParseFrom(content),
        ObjectKind.Extension => Contracts.Extension.Parser.ParseFrom(content),
        ObjectKind.Config => Config.Parser.ParseFrom(content),
        ObjectKind.Volume => Volume.Parser.ParseFrom(content),
        ObjectKind.Manager => Manager.Parser.ParseFrom(content),
        ObjectKind.NodeSession => NodeSession.Parser.ParseFrom(content),
        ObjectKind.ServiceProgress => ServiceProgress.Parser.ParseFrom(content),
        ObjectKind.SiloMember => SiloMember.Parser.ParseFrom(content),
        ObjectKind.SiloTable => SiloTable.Parser.ParseFrom(content),
        ObjectKind.VolumeClaim => VolumeClaim.Parser.ParseFrom(content),
        ObjectKind.VolumeCopy => VolumeCopy.Parser.ParseFrom(content),
        ObjectKind.VolumeOperation => VolumeOperation.Parser.ParseFrom(content),
        ObjectKind.IngressConfig => IngressConfig.Parser.ParseFrom(content),
        ObjectKind.HostCertificate => HostCertificate.Parser.ParseFrom(content),
        ObjectKind.StoredImage => StoredImage.Parser.ParseFrom(content),
        ObjectKind.Release => Release.Parser.ParseFrom(content),
        ObjectKind.ReleaseSpecs => ReleaseSpecs.Parser.ParseFrom(content),
        ObjectKind.NotificationChannel => NotificationChannel.Parser.ParseFrom(content),
        ObjectKind.BackupTarget => BackupTarget.Parser.ParseFrom(content),
        ObjectKind.BackupRecord => BackupRecord.Parser.ParseFrom(content),
        ObjectKind.VolumeRestore => VolumeRestore.Parser.ParseFrom(content),
        ObjectKind.StackOrder => StackOrder.Parser.ParseFrom(content),
        ObjectKind.StackVariables => StackVariables.Parser.ParseFrom(content),
        ObjectKind.WalStream => WalStream.Parser.ParseFrom(content),
        ObjectKind.Recovery => Recovery.Parser.ParseFrom(content),
        _ => throw new InvalidDataException($"object kind {(int)kind} is not known to this version"),
    };

    /// <summary>The parts that all tasks of one version of a service have in common.</summary>
    public static LogTaskParts PartsOf(SwarmTask task) =>
        new() { Spec = task.Spec, ServiceAnnotations = task.ServiceAnnotations, Endpoint = task.Endpoint };

    public static void CopyParts(SwarmTask from, SwarmTask to)
    {
        to.Spec = from.Spec;
        to.ServiceAnnotations = from.ServiceAnnotations;
        to.Endpoint = from.Endpoint;
    }

    /// <summary>A task of its own that shares its messages with <paramref name="task"/>: for replacing whole fields only.</summary>
    public static SwarmTask ShallowCopy(SwarmTask task)
    {
        var copy = new SwarmTask { Meta = task.Meta };
        CopyOwn(task, copy);
        CopyParts(task, copy);
        return copy;
    }

    /// <summary>Copies what is the task's alone, without meta, which the store sets by itself.</summary>
    public static void CopyOwn(SwarmTask from, SwarmTask to)
    {
        to.Id = from.Id;
        to.SpecVersion = from.SpecVersion;
        to.ServiceId = from.ServiceId;
        to.Slot = from.Slot;
        to.NodeId = from.NodeId;
        to.Annotations = from.Annotations;
        to.Status = from.Status;
        to.DesiredState = from.DesiredState;
        to.LogDriver = from.LogDriver;
        to.JobIteration = from.JobIteration;
        to.Prefetch = from.Prefetch;
        to.PreferredNodeId = from.PreferredNodeId;
        to.Lost = from.Lost;
        to.ReturnedAt = from.ReturnedAt;
        to.Command = from.Command;
        to.StopTimeout = from.StopTimeout;
        to.MayStartSlowly = from.MayStartSlowly;
        to.MayUpgradeData = from.MayUpgradeData;
        to.IsSuspended = from.IsSuspended;
        to.IsBeingReplaced = from.IsBeingReplaced;
        to.IsStandby = from.IsStandby;
        to.AwaitsTest = from.AwaitsTest;
        to.EarlierFailures = from.EarlierFailures;
        to.Readiness = from.Readiness;
        Copy(from.Networks, to.Networks);
        Copy(from.AssignedGenericResources, to.AssignedGenericResources);
        Copy(from.Volumes, to.Volumes);
        Copy(from.RoutedPorts, to.RoutedPorts);
    }

    private static void Copy<T>(RepeatedField<T> from, RepeatedField<T> to)
    {
        to.Clear();
        to.AddRange(from);
    }
}

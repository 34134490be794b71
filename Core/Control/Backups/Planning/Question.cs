using SwarmOrleans.Contracts;

namespace SwarmOrleans.Control.Backups;

/// <summary>A fact that the plan of a restore needs, and that the store does not hold.</summary>
public union Question(BackupsQuestion, ImageQuestion, VolumesQuestion, RoomQuestion, MachineQuestion, ServerQuestion)
{
    /// <summary>The same for questions that have the same answer, also in another view of the store.</summary>
    public string Key => this switch
    {
        BackupsQuestion { Row: var row } =>
            $"backups {row.Volume} {row.Progress.BackupOf} {row.ClaimIds} {row.Progress.IsSourceLost}",
        ImageQuestion image => $"image {image.Row.Volume} {image.Row.Snapshot.Id} {image.Image}",
        VolumesQuestion volumes => $"volumes {volumes.NodeId} {string.Join(' ', volumes.Names)}",
        RoomQuestion room => $"room {room.NodeId} {room.Bytes}",
        MachineQuestion machine => $"machine {machine.NodeId}",
        ServerQuestion server => $"server {server.Task.Id}",
    };
}

/// <summary>Which backups a row can get. The answer is a <see cref="VolumeCatalog"/>.</summary>
public sealed record BackupsQuestion(VolumeRestore Row, RestoreWish Wish);

/// <summary>Whether an image can load a row's dump. The answer is an <see cref="ImageVerdict"/>.</summary>
public sealed record ImageQuestion(VolumeRestore Row, string Image, string NodeId, BackupCommand Check);

/// <summary>What a node has in these volumes. The answer is <see cref="NodeVolumes"/>.</summary>
public sealed record VolumesQuestion(string NodeId, IReadOnlyList<string> Names);

/// <summary>How many bytes a node has free, once it has removed unused images for the sake of these.</summary>
public sealed record RoomQuestion(string NodeId, long Bytes);

/// <summary>Whether a DOWN node's machine still runs. The answer is a <see cref="ProbeMachineResponse"/>.</summary>
public sealed record MachineQuestion(string NodeId);

/// <summary>Where a running database server has its files. The answer is <see cref="ServerFacts"/>.</summary>
public sealed record ServerQuestion(SwarmTask Task)
{
    /// <summary>What its node is sent.</summary>
    public RestoreCommand Inspection => UpgradeCommands.InspectionOf(Task);
}

/// <summary>What a node says of an image and a dump.</summary>
public union ImageVerdict(ImageFits, ImageUnfit, ImageUnchecked);

/// <summary>The image can load the dump, and its server has its data in these directories, if it tells.</summary>
public sealed record ImageFits(IReadOnlyList<DataDirectory> Directories);

/// <summary>The image cannot load the dump.</summary>
public sealed record ImageUnfit(string Cause);

/// <summary>The node cannot tell now. The load begins with the same check.</summary>
public sealed record ImageUnchecked(string Cause);

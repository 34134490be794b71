using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent.Backups;

/// <summary>The files of one chain's spool.</summary>
internal interface ISpoolFiles
{
    /// <summary>Null if there is no spool. Setting it is atomic and durable.</summary>
    SpoolJournal? Journal { get; set; }

    /// <summary>What has joined the chain. Only the agent writes there.</summary>
    ISegments Kept { get; }

    /// <summary>What the receiver of the latest connection writes.</summary>
    ISegments Incoming { get; }

    /// <summary>Empties <see cref="Incoming"/> durably, and has the next receiver begin with this segment.</summary>
    void ResetIncoming(string firstSegment);
}

namespace SwarmOrleans.Contracts;

/// <summary>Nodes without a container engine: their tasks are processes of the machine itself.</summary>
public static class ProcessNodes
{
    /// <summary>What such a node gives as the version of its engine.</summary>
    public const string EngineVersion = "process";

    /// <summary>True when tasks of the node are processes. A node that has said nothing of its engine is none of them.</summary>
    public static bool RunsProcesses(this NodeDescription? description) => description?.Engine?.EngineVersion == EngineVersion;
}

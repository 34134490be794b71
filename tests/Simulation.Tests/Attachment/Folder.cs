namespace SwarmOrleans.Tests.Simulation.Attachment;

/// <summary>The files of a volume or of a bound directory. A container keeps them when they are moved away.</summary>
internal sealed class Folder
{
    /// <summary>The numbers of the rows, each with the directory that it is in; that is empty for the top.</summary>
    public HashSet<(string Directory, int Number)> Rows { get; } = [];

    /// <summary>It has files from a checkout.</summary>
    public bool IsCheckedOut { get; init; }

    /// <summary>The mark of an agent; empty for none.</summary>
    public string Lineage { get; set; } = "";

    /// <summary>In Unix microseconds; 0 without files.</summary>
    public long LastChange { get; set; }

    public bool IsEmpty => Rows.Count == 0 && !IsCheckedOut;
}

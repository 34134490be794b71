namespace SwarmOrleans.Hosting;

/// <summary>How the volumes of a resource are backed up.</summary>
public enum SwarmBackupMode
{
    /// <summary>The files at one instant; the task is paused briefly.</summary>
    Pause,

    /// <summary>The files as they are read.</summary>
    Live,

    /// <summary>The files after a clean shutdown.</summary>
    Stop,

    /// <summary>A dump of PostgreSQL.</summary>
    Postgres,

    /// <summary>A dump of MariaDB.</summary>
    MariaDb,

    /// <summary>No backup.</summary>
    Off,

    /// <summary>A dump of MySQL.</summary>
    MySql,
}

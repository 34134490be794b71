namespace SwarmOrleans.Contracts;

/// <summary>Why a request failed, for code that reacts to it. The names go over the wire and never change; error messages may.</summary>
public enum ErrorReason
{
    /// <summary>No reason was given, or one that this release does not know.</summary>
    Unspecified,

    /// <summary>The object has changed since it was read.</summary>
    VersionConflict,

    /// <summary>The managers have no leader.</summary>
    NoLeader,

    /// <summary>Another service has the name, which is the argument.</summary>
    ServiceNameInUse,

    /// <summary>A service holds the port, secret or config.</summary>
    InUse,

    /// <summary>The name is not a DNS label.</summary>
    InvalidDnsName,

    /// <summary>The name of a secret or config is invalid. The argument is the maximum length.</summary>
    InvalidPayloadName,

    /// <summary>A secret is empty or too large. The argument is the limit in bytes.</summary>
    InvalidSecretSize,

    /// <summary>A config is empty or too large. The argument is the limit in bytes.</summary>
    InvalidConfigSize,

    /// <summary>A service's ports are invalid. The argument describes the rule.</summary>
    InvalidEndpoint,

    /// <summary>A placement constraint has neither <c>==</c> nor <c>!=</c>.</summary>
    MissingConstraintOperator,

    /// <summary>An update changes a service's name.</summary>
    ServiceRenamed,

    /// <summary>An update changes a service's mode.</summary>
    ServiceModeChanged,

    /// <summary>An update changes more than the labels of a secret or config.</summary>
    PayloadChanged,

    /// <summary>The deployment would undo a change that began later.</summary>
    Superseded,

    /// <summary>The deployment would interrupt a migration, whose name is the argument.</summary>
    MigrationRunning,
}

namespace SwarmOrleans.Agent.Networks;

/// <summary>Error numbers of Linux.</summary>
internal static class Errno
{
    public const int NoEntry = 2;
    public const int Interrupted = 4;
    public const int Exists = 17;
    public const int NoDevice = 19;
}

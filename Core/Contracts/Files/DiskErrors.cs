namespace SwarmOrleans.Contracts;

/// <summary>Tells a full disk, which passes, from other I/O errors.</summary>
public static class DiskErrors
{
    private const int NoSpace = 28;
    private const int QuotaExceeded = 122;

    /// <summary>On Linux, the result code of an I/O exception is its errno.</summary>
    public static bool IsFull(Exception? error) => error is IOException { HResult: NoSpace or QuotaExceeded };
}

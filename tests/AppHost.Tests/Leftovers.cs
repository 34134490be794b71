using System.Text;

namespace SwarmOrleans.Tests.AppHost;

/// <summary>What a swarm can leave on the machine: processes that its directory is an argument or an output of, and the directory.</summary>
internal static class Leftovers
{
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(60);

    /// <summary>Waits until there is nothing; else fails with what is left.</summary>
    public static async Task AreGoneAsync(string stateDirectory, bool isKept = false)
    {
        var began = TimeProvider.System.GetTimestamp();
        while (true)
        {
            var left = Of(stateDirectory);
            if (left.Count == 0 && Directory.Exists(stateDirectory) == isKept)
            {
                return;
            }

            Assert.True(
                TimeProvider.System.GetElapsedTime(began) < WaitTimeout,
                $"after {WaitTimeout.TotalSeconds} s {stateDirectory} is {(Directory.Exists(stateDirectory) ? "there" : "gone")}, and these run:\n{string.Join('\n', left)}");
            await Task.Delay(100, TestContext.Current.CancellationToken);
        }
    }

    /// <summary>Command lines of the processes that belong to the swarm, those of its tasks too.</summary>
    public static List<string> Of(string stateDirectory)
    {
        var found = new List<string>();
        foreach (var process in Directory.EnumerateDirectories("/proc").Where(d => char.IsDigit(Path.GetFileName(d)[0])))
        {
            try
            {
                var command = Encoding.UTF8.GetString(File.ReadAllBytes($"{process}/cmdline")).Replace('\0', ' ');
                var output = new FileInfo($"{process}/fd/1").LinkTarget ?? "";
                if (command.Contains(stateDirectory, StringComparison.Ordinal) || output.StartsWith(stateDirectory, StringComparison.Ordinal))
                {
                    found.Add($"{Path.GetFileName(process)} {command}");
                }
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                // It has ended, or is another user's.
            }
        }

        return found;
    }
}

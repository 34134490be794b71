using System.ComponentModel;
using System.Diagnostics;

namespace SwarmOrleans.Tests.Mutations;

/// <summary>A copy of the sources and of the built tests, in which mutations are made one after the other.</summary>
internal sealed class Workshop : IDisposable
{
    // An endless loop is recognized by its CPU time, so that a busy machine cannot pass for a caught mutation.
    private static readonly TimeSpan CpuLimit = TimeSpan.FromMinutes(3);
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(30);
    private static readonly string Configuration = new DirectoryInfo(AppContext.BaseDirectory).Name;
    private static readonly string[] Sources = ["Agent", "Core", "Silo"];

    private readonly string _folder = Directory.CreateTempSubdirectory("mutations-").FullName;
    private readonly HashSet<string> _built = [];

    public Workshop(string root, IEnumerable<string> testProjects)
    {
        foreach (var file in Directory.EnumerateFiles(root).Where(f => Path.GetExtension(f) is ".props" or ".targets" or ".txt" or ".json"))
        {
            File.Copy(file, Path.Combine(_folder, Path.GetFileName(file)));
        }

        foreach (var project in Sources)
        {
            Copy(Path.Combine(root, project), Path.Combine(_folder, project));
        }

        foreach (var project in testProjects)
        {
            Copy(OutputOf(root, project), OutputOf(_folder, project));
        }
    }

    /// <summary>Makes the mutation, holds it to its specification, and takes it back.</summary>
    /// <returns>How it was caught; null when it was not.</returns>
    public string? Try(Mutation mutation)
    {
        var path = Path.Combine(_folder, mutation.File);
        var original = File.ReadAllText(path);
        var assembly = Path.Combine(OutputOf(_folder, mutation.TestProject), $"{mutation.Project}.dll");
        var unchanged = File.ReadAllBytes(assembly);
        if (_built.Add(mutation.Project))
        {
            Build(mutation.Folder, "");
        }

        File.WriteAllText(path, mutation.Apply(original));
        try
        {
            Build(mutation.Folder, "--no-dependencies --no-restore");
            var mutated = Path.Combine(OutputOf(_folder, mutation.Project), $"{mutation.Project}.dll");
            File.Copy(mutated, assembly, overwrite: true);
            var (code, output) = Test(mutation);
            return code switch
            {
                null => "it never ends",
                0 => null,
                _ => output.Split('\n').FirstOrDefault(l => l.Contains("SpecificationException", StringComparison.Ordinal))?.Trim() ?? output.Split('\n').First(l => l.Contains("[FAIL]", StringComparison.Ordinal)).Trim(),
            };
        }
        finally
        {
            File.WriteAllText(path, original);
            File.WriteAllBytes(assembly, unchanged);
        }
    }

    /// <summary>Runs the mutation's test class on the code as it is; null when it exceeds the CPU limit.</summary>
    public (int? Code, string Output) Test(Mutation mutation)
    {
        var program = Path.Combine(OutputOf(_folder, mutation.TestProject), mutation.TestProject);
        return Run(program, $"-noColor -class *.{mutation.TestClass} -stopOnFail");
    }

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    private void Build(string project, string arguments)
    {
        var flags = "-v q -m:1 -p:TreatWarningsAsErrors=false -p:RunAnalyzers=false";
        var (code, output) = Run("dotnet", $"build {project} -c {Configuration} {flags} {arguments}");
        if (code != 0)
        {
            throw new InvalidOperationException($"{project} does not build:\n{output}");
        }
    }

    private (int? Code, string Output) Run(string program, string arguments)
    {
        using var process = Process.Start(new ProcessStartInfo(program, arguments) { WorkingDirectory = _folder, RedirectStandardOutput = true, RedirectStandardError = true })!;
        process.ErrorDataReceived += (_, _) => { };
        process.BeginErrorReadLine();
        var output = process.StandardOutput.ReadToEndAsync();
        var started = TimeProvider.System.GetTimestamp();
        while (!process.WaitForExit(TimeSpan.FromSeconds(1)))
        {
            if (CpuTimeOf(process) > CpuLimit)
            {
                process.Kill(entireProcessTree: true);
                return (null, "");
            }

            if (TimeProvider.System.GetElapsedTime(started) > Timeout)
            {
                process.Kill(entireProcessTree: true);
                throw new TimeoutException($"{program} {arguments} did not end within {Timeout}");
            }
        }

        process.WaitForExit();
        return (process.ExitCode, output.Result);
    }

    private static TimeSpan CpuTimeOf(Process process)
    {
        try
        {
            return process.TotalProcessorTime;
        }
        catch (Exception e) when (e is InvalidOperationException or Win32Exception)
        {
            // The process has just exited.
            return TimeSpan.Zero;
        }
    }

    private static string OutputOf(string root, string project) =>
        Path.Combine(root, "artifacts", "bin", project, Configuration);

    private static void Copy(string from, string to)
    {
        foreach (var file in Directory.EnumerateFiles(from, "*", SearchOption.AllDirectories))
        {
            var target = Path.Combine(to, Path.GetRelativePath(from, file));
            Directory.CreateDirectory(Path.GetDirectoryName(target)!);
            File.Copy(file, target);
        }
    }
}

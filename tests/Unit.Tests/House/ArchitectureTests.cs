using System.Xml.Linq;
using SwarmOrleans.Testing;

namespace SwarmOrleans.Tests.Unit.House;

/// <summary>The folder is the architecture: which project may see which, read from the project files themselves.</summary>
public sealed class ArchitectureTests
{
    private static readonly Dictionary<string, string[]> Allowed = new()
    {
        ["Utilities"] = [],
        ["Messages"] = [],
        ["Contracts"] = ["Messages"],
        ["Orchestration"] = ["Contracts"],
        ["Store"] = ["Contracts", "Utilities"],
        ["Raft"] = ["Contracts", "Store", "Utilities"],
        ["Security"] = ["Contracts", "Utilities"],
        ["GrainInterfaces"] = [],
        ["Csi"] = ["Contracts", "Utilities"],
        ["Restic"] = ["Contracts", "Utilities"],
        ["Disks"] = ["Contracts", "Utilities"],
        ["Control"] = ["Contracts", "Compose", "Disks", "Orchestration", "Store", "Security", "Utilities"],
        ["Silo"] =
        [
            "Contracts", "GrainInterfaces", "Orchestration", "Store", "Raft", "Security", "Csi", "Restic", "Disks",
            "Control", "Utilities",
        ],
        ["Agent"] = ["Contracts", "Security", "Csi", "Restic", "Disks", "Utilities"],
        ["EngineApi"] = ["Contracts", "Compose", "Control", "Utilities"],
        ["Web"] = ["Contracts", "GrainInterfaces", "Orchestration", "Store", "Control", "Utilities"],
        ["Proxy"] = ["Contracts", "Utilities"],
        ["Compose"] = ["Contracts"],
        ["CommandLine"] = ["Contracts", "Compose"],
        ["ServiceDefaults"] = [],
        ["Node"] = ["Silo", "Agent", "EngineApi", "Web", "Proxy", "ServiceDefaults", "Utilities", "CommandLine"],
        ["Cli"] = ["Contracts", "Compose", "Orchestration", "Utilities", "CommandLine"],
        ["Client"] = [],
        ["Hosting"] = ["Contracts"],
        ["AppHost"] = ["Hosting", "Node", "Cli"],
    };

    private static readonly string[] Published = ["Messages", "Contracts", "Client", "Hosting"];

    private static readonly string[] NotInTheCore = ["Orleans", "DotNext", "Grpc.AspNetCore", "Grpc.Net.Client", "Docker"];

    public static TheoryData<string> Projects => [.. Allowed.Keys];

    [Theory]
    [MemberData(nameof(Projects))]
    public void Project_References_OnlyWhatTheDesignAllows(string project)
    {
        var references = Items(project, "ProjectReference").Select(path => Path.GetFileNameWithoutExtension(path)).ToHashSet();

        Assert.Empty(references.Except(Allowed[project]));
    }

    [Theory]
    [InlineData("Orchestration")]
    [InlineData("Store")]
    [InlineData("Control")]
    public void Core_References_NoHostNorTransport(string project)
    {
        var packages = Items(project, "PackageReference");

        Assert.DoesNotContain(packages, package => NotInTheCore.Any(banned => package.StartsWith(banned, StringComparison.Ordinal)));
    }

    // So none reaches Utilities through another project either.
    [Fact]
    public void PublishedLibraries_ReferenceAndCompile_OnlyEachOther() => Faults.MustBeNone(
        from project in Published
        from item in Items(project, "ProjectReference").Concat(Items(project, "Compile"))
        from path in item.Split(';')
        where !path.Split('/').Intersect(Published).Any()
        select $"{project} is published, and {path} is not");

    [Fact]
    public void UnpublishedProjects_Compile_OnlyTheirOwnFiles() => Faults.MustBeNone(
        from project in Allowed.Keys.Except(Published)
        from path in Items(project, "Compile")
        where path.Contains("../", StringComparison.Ordinal)
        select $"{project} compiles {path}; move it to a project that both reference");

    [Fact]
    public void AppHost_StartsPrograms_WithoutLinkingThem()
    {
        var programs = Document("AppHost").Descendants("ProjectReference").Where(reference => Value(reference, "Include") is "../Node/Node.csproj" or "../Cli/Cli.csproj").ToList();

        Assert.Equal(2, programs.Count);
        Assert.All(programs, program => Assert.Equal("false", Value(program, "ReferenceOutputAssembly")));
    }

    [Fact]
    public void Every_Project_IsInTheSolution()
    {
        var solution = File.ReadAllText(Path.Combine(RepositoryRoot.Path, "SwarmOrleans.sln")).Replace('\\', '/');

        Assert.All(Allowed.Keys, project => Assert.Contains($"{project}/{project}.csproj", solution, StringComparison.Ordinal));
    }

    [Fact]
    public void Every_TopLevelProject_HasItsRule()
    {
        var projects = RepositoryFiles.All.Select(path => RepositoryFiles.FromProject(path).Split('/'))
            .Where(parts => parts is [_, var file] && file.EndsWith(".csproj", StringComparison.Ordinal))
            .Select(parts => parts[0]);

        Assert.Empty(projects.Except(Allowed.Keys));
    }

    private static List<string> Items(string project, string element) =>
        [.. Document(project).Descendants(element).Select(item => item.Attribute("Include")?.Value.Replace('\\', '/')).OfType<string>()];

    private static XDocument Document(string project) =>
        XDocument.Parse(RepositoryFiles.Read(RepositoryFiles.All.Single(path => RepositoryFiles.FromProject(path) == $"{project}/{project}.csproj")));

    private static string? Value(XElement item, string name) => item.Attribute(name)?.Value ?? item.Element(name)?.Value;
}

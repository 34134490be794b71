using System.CommandLine;
using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Cli.Commands.Images;
using SwarmOrleans.Cli.Commands.Lifecycle;
using SwarmOrleans.Cli.Commands.Releases;
using SwarmOrleans.Cli.Commands.Volumes;
using SwarmOrleans.Cli.Contexts;
using SwarmOrleans.Cli.Objects;
using SwarmOrleans.Cli.Platform;
using SwarmOrleans.Cli.Progress;
using SwarmOrleans.Cli.Projects;
using SwarmOrleans.Compose.Projects;
using SwarmOrleans.Compose.Stacks;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Cli.Commands.Stacks;

/// <summary>The one sequence by which <c>compose up</c>, <c>run</c> and <c>scale</c> deploy.</summary>
/// <param name="globals">The global options.</param>
/// <param name="result">The command line.</param>
/// <param name="project">The files.</param>
/// <param name="deployed">The project's services before the deployment.</param>
internal sealed class ProjectDeployment(
    GlobalOptions globals, ParseResult result, Project project, IReadOnlyList<ServiceState> deployed)
{
    private const string ExternalKey = "volumes.external";

    /// <summary>The names of the services whose completion another one waits for.</summary>
    public HashSet<string> Migrations { get; } =
        [.. StackWait.JobsAmong(project.Stack.Services.UnionBy(deployed.Select(s => s.Service.Spec), NameOf))];

    /// <summary>Reads the files, and checks that they can be deployed.</summary>
    public static async Task<Project> ReadAsync(
        GlobalOptions globals,
        ProjectInput input,
        ParseResult result,
        string[] named,
        CancellationToken cancellationToken)
    {
        var project = (await input.OpenAsync(result, named, cancellationToken)).Read();
        if (project.Unsupported.Count > 0 || project.Stack.Services.Count == 0)
        {
            var errors = project.Unsupported.DefaultIfEmpty($"project {project.Name} has no enabled service");
            throw new CommandException(string.Join("\n", errors));
        }

        StackReport.Warn(globals, project.Stack.Notes);
        var missing = input.IgnoredKeys(result).Contains(ExternalKey)
            ? []
            : await ExternalVolumes.FindMissingAsync(globals.Connect(result), project.Stack, cancellationToken);
        if (missing.Count > 0)
        {
            throw new CommandException(
                $"{missing[0]}, or pass --ignore {ExternalKey} if a volume plugin or stock engine has it");
        }

        return project;
    }

    public List<string> NamesOf(IEnumerable<string> keys) =>
        [.. keys.Select(key => ProjectNames.Service(project.Name, key))];

    /// <summary>Begins the deployment, plans its mounts, builds its images, and has the managers store it.</summary>
    public async Task<(DeployStackRequest Request, DeployStackResponse Response)> DeployAsync(
        StackDeployment deployment, DeploymentOptions options, CancellationToken cancellationToken)
    {
        var beginning = await deployment.BeginAsync(result, project.Name, cancellationToken);
        var (stack, notes) = await options.Mounts.PlanAsync(cancellationToken);
        var request = await RequestAsync(deployment, stack, options.Keys, cancellationToken);
        request.Intent = options.Intent;
        request.Beginning = beginning;
        request.PinnedNode = options.Mounts.PinnedNode;
        await options.AdjustAsync(request);
        request.Environment = project.Stack.Environment;
        if (!request.ReplacesEnvironment)
        {
            await ProjectEnvironment.RequireAsync(
                globals, result, project.Name, request.Environment, cancellationToken);
        }

        if (options.Revivals is { } revivals)
        {
            AddStarts(request, revivals);
        }

        await options.Images.PinAsync(project, request, deployed, cancellationToken);
        var wait = new MigrationWait(globals, result, project.Name) { Limit = options.MigrationTimeout };
        request.WaitsForMigrations = !request.DryRun && !options.InterruptsMigrations;
        var response = await wait.RetryAsync(SendAsync, cancellationToken);
        await options.Images.MarkDeployedAsync(response);
        var shown = options.Intent == ChangeIntent.Deploy ? NamesOf(options.Keys) : [];
        response.Placement.AddRange(notes.Where(note => shown.Contains(note.Service)));
        return (request, response);

        async Task<DeployStackResponse> SendAsync()
        {
            await options.Mounts.Seeds.ReseedAsync(request, cancellationToken);
            await options.BeforeSendAsync();
            var scope = new StackScope(project.Name, IsProject: true);
            return await deployment.SendAsync(result, scope, request, stack, cancellationToken);
        }
    }

    /// <summary>A request for the selected services of a stack whose mounts are planned.</summary>
    private async Task<DeployStackRequest> RequestAsync(
        StackDeployment deployment, Stack stack, IEnumerable<string> keys, CancellationToken cancellationToken)
    {
        var selected = stack with { Services = [.. stack.Services.IntersectBy(NamesOf(keys), NameOf)] };
        var request = await deployment.RequestAsync(result, project.Name, selected, cancellationToken);
        request.ResolveTimeout = Duration.FromTimeSpan(RegistryImages.RegistryTimeout);
        request.RetainedServices.AddRange(NamesOf(project.Services.All));
        request.RestartLinks.AddRange(ProjectLinks.RestartLinksOf(project.Name, project.Model));
        var commit = await NoteFlag.CommitOfAsync(project.FirstFile, cancellationToken);
        request.Note = new ReleaseNote { GitCommit = commit };
        var defaults = ProjectUpdateDefaults.Of(project.Name, project.Model);
        foreach (var name in request.Services.Select(NameOf).Where(defaults.ContainsKey))
        {
            request.UpdateDefaults[name] = defaults[name];
        }

        return request;
    }

    /// <summary>Names the services that need a start unless their tasks are replaced.</summary>
    private void AddStarts(DeployStackRequest request, Revivals revivals)
    {
        var recreated = deployed.Where(revivals.MustRecreate).Select(state => state.Name);
        request.RecreatedServices.AddRange(recreated.Where(name => name != request.OneOffService?.Annotations.Name));
        var down = deployed.Where(state => revivals.MustStart(state, state)).Select(state => state.Name);
        request.StartingServices.AddRange(down.Intersect(request.Services.Select(NameOf)));
        request.StartsServices = !request.DryRun;
    }

    /// <summary>The deployed services of a response that are to be started, and all of them.</summary>
    public async Task<(List<string> ToStart, List<Service> All)> FindStoppedAsync(
        DeployStackRequest request,
        DeployStackResponse response,
        Revivals revivals,
        CancellationToken cancellationToken)
    {
        var ids = StackPlans.ServicesOf(response).ConvertAll(change => change.Id);
        var states = await StackState.ReadByIdAsync(globals.Connect(result), ids, cancellationToken);
        var toStart = new List<string>();
        foreach (var state in states.OrderBy(state => state.Name, StringComparer.Ordinal))
        {
            var before = deployed.FirstOrDefault(earlier => earlier.Service.Id == state.Service.Id);
            var isStarted = request.StartsServices
                ? response.StartedServices.Contains(state.Name)
                : before is not null && revivals.MustStart(before, state);
            if (isStarted)
            {
                toStart.Add(state.Name);
            }
        }

        return (toStart, [.. states.Select(state => state.Service)]);
    }

    public static HashSet<string> UnchangedIn(DeployStackResponse response)
    {
        var kept = StackPlans.ServicesOf(response).Where(change => change.Action == StackChange.Types.Action.Keep);
        return [.. kept.Select(change => change.Id)];
    }

    private static string NameOf(ServiceSpec spec) => spec.Annotations.Name;
}

using System.CommandLine;
using Grpc.Core;
using SwarmOrleans.Cli.Commands.Images;
using SwarmOrleans.Cli.Contexts;
using SwarmOrleans.Cli.Flags;
using SwarmOrleans.Cli.Objects;
using SwarmOrleans.Cli.Platform;
using SwarmOrleans.Cli.Progress;
using SwarmOrleans.Cli.Projects;
using SwarmOrleans.Compose.Stacks;
using SwarmOrleans.Compose.Yaml;
using SwarmOrleans.Contracts;
using StacksRpc = SwarmOrleans.Contracts.Stacks;

namespace SwarmOrleans.Cli.Commands.Stacks;

/// <summary>The flags and steps that <c>stack deploy</c> and <c>compose up</c> share: send the request and report the changes.</summary>
internal sealed class StackDeployment(GlobalOptions globals, string resolveImage)
{
    private readonly Option<bool> _dryRun = StackPlans.DryRunFlag();
    private readonly Option<bool> _showValues = DifferenceStyle.ShowValuesFlag();
    private readonly Option<bool> _login = new("--with-registry-auth") { Description = "send the registry credentials from \"docker login\" to the nodes" };
    private readonly Option<string> _resolve = new("--resolve-image")
    {
        Description = "when to pin images to their registry's digests: never, changed or always; "
            + "services with data follow a moved tag only if always is given",
        DefaultValueFactory = _ => resolveImage,
    };

    private readonly Option<bool> _storeImages = new("--store-images")
    {
        Description = "copy the registries' images into the image store, so that failover needs no registry",
    };

    /// <summary>The only one of the flags that <c>compose run</c> and <c>compose pull</c> have.</summary>
    public Option RegistryAuthFlag => _login;

    public bool HasResolveFlag(ParseResult result) => SpecFlags.IsGiven(result, _resolve);

    public void AddTo(Command command)
    {
        _resolve.AcceptOnlyFromAmong("never", "changed", "always");
        Array.ForEach<Option>([_dryRun, _showValues, _login, _resolve, _storeImages], command.Add);
    }

    /// <summary>Takes the deployment's place in the managers' order; 0 for a dry run.</summary>
    public async Task<ulong> BeginAsync(ParseResult result, string name, CancellationToken cancellationToken)
    {
        if (result.GetValue(_dryRun))
        {
            return 0;
        }

        var client = new StacksRpc.StacksClient(globals.Connect(result));
        var request = new BeginDeploymentRequest { Name = name };
        return (await client.BeginDeploymentAsync(request, cancellationToken: cancellationToken)).Beginning;
    }

    public async Task<DeployStackRequest> RequestAsync(ParseResult result, string name, Stack stack, CancellationToken cancellationToken)
    {
        var resolve = HasResolveFlag(result) ? result.GetValue(_resolve)! : resolveImage;
        var request = new DeployStackRequest
        {
            Name = name,
            Networks = { stack.Networks.Select(n => n.Spec).OfType<NetworkSpec>() },
            Secrets = { stack.Secrets.Select(s => s.Spec).OfType<SecretSpec>() },
            Configs = { stack.Configs.Select(c => c.Spec).OfType<ConfigSpec>() },
            Services = { stack.Services },
            Environment = stack.Environment,
            Variables = stack.Variables,
            DryRun = result.GetValue(_dryRun),
            ResolveImage = Enum.Parse<DeployStackRequest.Types.ResolveImage>(resolve, ignoreCase: true),
            FollowsAllTags = HasResolveFlag(result) && resolve == "always",
            StoreImages = result.GetValue(_storeImages),
        };
        if (result.GetValue(_login))
        {
            await AddRegistryAuthAsync(request, cancellationToken);
        }

        return request;
    }

    /// <summary>Sends the request, and prints its warnings.</summary>
    public async Task<DeployStackResponse> SendAsync(
        ParseResult result,
        StackScope scope,
        DeployStackRequest request,
        Stack stack,
        CancellationToken cancellationToken)
    {
        var client = new StacksRpc.StacksClient(globals.Connect(result));
        var response = await WaitGuard.SendAsync(
            () => DeployAsync(client, request, stack.Locations, cancellationToken),
            scope.Command("history"),
            cancellationToken);
        StackReport.Warn(globals, response.Warnings);
        return response;
    }

    public void Report(
        ParseResult result, DeployStackRequest request, DeployStackResponse response, bool startsServices = false)
    {
        StackReport.Warn(globals, StackReport.UncheckedTags(request, response));
        if (globals.IsJson(result))
        {
            globals.WriteJson(response);
        }
        else
        {
            var style = new DifferenceStyle(result.GetValue(_showValues), globals.ShowsDigests(result))
            {
                IsBrief = globals.Live.IsOn && !request.DryRun && !globals.ShowsDigests(result),
            };
            StackReport.Write(globals.Output, response, request.DryRun, style, startsServices);
        }
    }

    // Prefixes a manager's error with the object's source location.
    private static async Task<DeployStackResponse> DeployAsync(
        StacksRpc.StacksClient client, DeployStackRequest request, IReadOnlyDictionary<string, SourceLocation> locations, CancellationToken cancellationToken)
    {
        try
        {
            return await client.DeployStackAsync(request, cancellationToken: cancellationToken);
        }
        catch (RpcException e) when (locations.GetValueOrDefault(SubjectOf(e)) is { } location)
        {
            throw new CommandException($"{location}: {e.Status.Detail}");
        }
    }

    private static string SubjectOf(RpcException error) => ErrorInfo.Of(error)?.Subject ?? "";

    private static async Task AddRegistryAuthAsync(DeployStackRequest request, CancellationToken cancellationToken)
    {
        var credentials = RegistryCredentials.OfUser();
        foreach (var container in request.Services.Select(s => s.Task.Container))
        {
            if (await credentials.FindAsync(container.Image, cancellationToken) is { } found)
            {
                container.PullOptions = new ContainerSpec.Types.PullOptions { RegistryAuth = found };
            }
        }
    }
}

using Grpc.Core;
using SwarmOrleans.Compose.Stacks;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Cli.Commands.Volumes;

/// <summary>Looks for a stack's external volumes. An engine would silently create a missing one.</summary>
internal static class ExternalVolumes
{
    /// <returns>A message for each mounted external volume that no node reports.</returns>
    public static async Task<IReadOnlyList<string>> FindMissingAsync(CallInvoker invoker, Stack stack, CancellationToken cancellationToken)
    {
        var (client, missing) = (new LocalVolumeControl.LocalVolumeControlClient(invoker), new List<string>());
        var mounted = stack.Services.SelectMany(s => s.Task.Container.Mounts).Where(m => m.Type == Mount.Types.Type.Volume && !m.Source.Contains('{', StringComparison.Ordinal));
        foreach (var name in stack.ExternalVolumes.Intersect(mounted.Select(m => m.Source)))
        {
            var request = new ListLocalVolumesRequest { Volume = name };
            if ((await client.ListLocalVolumesAsync(request, cancellationToken: cancellationToken)).Volumes.Count == 0)
            {
                missing.Add($"no node reports the external volume {name}; "
                    + $"create it on a node with \"docker volume create {name}\"");
            }
        }

        return missing;
    }
}

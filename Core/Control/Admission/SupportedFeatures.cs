using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Specs;
using SwarmOrleans.Control.Volumes;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.Admission;

/// <summary>Refuses features that no node provides: their tasks would run incorrectly or stay pending.</summary>
public static class SupportedFeatures
{
    /// <summary>
    /// Refuses unsupported features. An ingress port needs a node that provides the routing mesh; without one, the error suggests
    /// host mode. A service that already has an ingress port keeps it, and its tasks stay pending with an explanation.
    /// </summary>
    /// <param name="view">The state that is decided on.</param>
    /// <param name="old">The service's present spec; null when it is new.</param>
    /// <param name="next">What it is to be.</param>
    /// <exception cref="UseCaseException">It asks for it.</exception>
    public static void Require(StoreView view, ServiceSpec? old, ServiceSpec next)
    {
        VolumeSpecValidator.ValidateMounts(next.Task?.Container);
        ProcessTasks.Require(view, old, next);
        MountTargets.Require(view, old, next);
        if (!next.Endpoint.NeedsIngress() || old?.Endpoint.NeedsIngress() == true || view.All<Node>().Any(n => n.ProvidesOverlay()))
        {
            return;
        }

        var index = next.Endpoint.Ports.ToList().FindIndex(p => p.PublishMode == PortConfig.Types.PublishMode.Ingress);
        throw UseCaseException.Precondition(index < 0 ? "routes: no node of this swarm provides overlay networking" :
            $"endpoint.ports[{index}].publish_mode: no node of this swarm provides the routing mesh for ingress ports; publish port {next.Endpoint.Ports[index].TargetPort} "
            + "with mode=host, run swarmd as root on a Docker host, or join a Docker engine as a worker (docker swarm join)");
    }
}

using System.Reflection;
using Grpc.Core;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using SwarmOrleans.Silo.Features;

namespace SwarmOrleans.Silo.Hosting;

/// <summary>
/// Binds each gRPC service at its first call. Binding loads generic types for every method, and most managers never
/// serve most methods.
/// </summary>
internal sealed class RpcRouter
{
    private readonly Dictionary<string, Lazy<RequestDelegate>> _byName;
    private readonly RequestDelegate _fallback;
    private readonly Lock _binding = new();

    public RpcRouter(IApplicationBuilder app, IEnumerable<RpcRegistration> services)
    {
        _byName = services.GroupBy(NameOf).ToDictionary(
            group => group.Key,
            group => new Lazy<RequestDelegate>(() => Bind(app, group)),
            StringComparer.OrdinalIgnoreCase);

        // gRPC makes the first service that is bound answer the calls of unknown ones.
        _fallback = _byName[nameof(Contracts.Health)].Value;
    }

    public Task RouteAsync(HttpContext context)
    {
        // The path is /package.Service/Method.
        var path = context.Request.Path.Value.AsSpan();
        var service = path[..Math.Max(0, path.LastIndexOf('/'))];
        var name = service[(service.LastIndexOfAny('.', '/') + 1)..];
        var isKnown = _byName.GetAlternateLookup<ReadOnlySpan<char>>().TryGetValue(name, out var handler);
        return isKnown ? handler!.Value(context) : _fallback(context);
    }

    private static string NameOf(RpcRegistration registration) =>
        registration.Service.BaseType!.GetCustomAttribute<BindServiceMethodAttribute>()!.BindType.Name;

    private RequestDelegate Bind(IApplicationBuilder app, IEnumerable<RpcRegistration> services)
    {
        // All services share gRPC's list of methods.
        lock (_binding)
        {
            var branch = app.New().UseRouting();
            foreach (var service in services)
            {
                branch.UseEndpoints(service.Map);
            }

            // A service of the same name in another package.
            if (_fallback is not null)
            {
                branch.Run(_fallback);
            }

            return branch.Build();
        }
    }
}

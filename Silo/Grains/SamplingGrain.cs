using Microsoft.Extensions.DependencyInjection;
using Orleans;
using Orleans.Storage;
using SwarmOrleans.Silo.Stats;

namespace SwarmOrleans.Silo.Grains;

/// <summary>A grain that holds usage samples.</summary>
internal abstract class SamplingGrain<T> : Grain
    where T : class, new()
{
    private SampleStorage<T>? _samples;

    protected SampleStorage<T> Samples => _samples ??= new SampleStorage<T>(ServiceProvider.GetRequiredKeyedService<IGrainStorage>(SampleServices.Key), GrainContext.GrainId, Time);

    protected long Now => Time.GetUtcNow().ToUnixTimeSeconds();

    private TimeProvider Time => field ??= ServiceProvider.GetRequiredKeyedService<TimeProvider>(SampleServices.Key);

    public override Task OnDeactivateAsync(DeactivationReason reason, CancellationToken cancellationToken) => _samples?.DeactivateAsync(reason) ?? Task.CompletedTask;
}

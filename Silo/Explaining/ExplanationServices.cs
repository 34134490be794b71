using Microsoft.Extensions.DependencyInjection;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control;
using SwarmOrleans.Control.Validation;
using SwarmOrleans.Silo.Features;
using SwarmOrleans.Silo.History;
using SwarmOrleans.Silo.Planning;

namespace SwarmOrleans.Silo.Explaining;

/// <summary>Registers explanations, dry runs and the histories of services.</summary>
internal static class ExplanationServices
{
    public static void AddExplanations(this IServiceCollection services)
    {
        services.AddSingleton<Explanations>();
        services.AddSingleton(s => new ServicePlanner(s.Store(), s.Ids(), s.Time(), SupportedFeatures.Require));
        services.AddRpc<ExplainerService>();
        services.AddRpc<AssessmentService>();

        services.AddSingleton(s =>
        {
            var store = s.Replica();
            return new HistoryCache(id => store.Current.Find<Service>(id) is not null);
        });
        services.AddSingleton<DecisionJournal>();
        services.AddSingleton(s => new HistoryService(
            s.Serving(), s.Get<HistoryCache>(), s.Get<DecisionJournal>(), () => s.Get<ISiloGrains>().Grains, s.Time()));
        services.AddRpc<HistoryService>();
    }
}

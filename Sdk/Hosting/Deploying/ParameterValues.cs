using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Configuration.CommandLine;
using Microsoft.Extensions.Configuration.EnvironmentVariables;
using Microsoft.Extensions.Logging;

namespace SwarmOrleans.Hosting.Deploying;

/// <summary>
/// Aspire caches the parameters of a deployment, and prefers that file to all other configuration. A rotated secret
/// would then be ignored.
/// </summary>
internal sealed class ParameterValues(IConfigurationRoot configuration, ILogger logger)
{
    public async Task<string> ReadAsync(ParameterResource parameter, CancellationToken cancellationToken)
    {
        var value = await parameter.GetValueAsync(cancellationToken) ?? "";
        var key = $"{(parameter.IsConnectionString ? "ConnectionStrings" : "Parameters")}:{parameter.Name}";
        var given = configuration.Providers.Where(provider => ValueIn(provider, key) is not null).ToList();
        if (given is not [.., var own, var last] || ValueIn(last, key) != value || ValueIn(own, key) == value)
        {
            return value;
        }

        // The cache comes after the variables and the command line.
        if (!configuration.Providers.Reverse().TakeWhile(provider => !IsExplicit(provider)).Contains(last))
        {
            return value;
        }

        logger.LogWarning(
            "Parameter {Name} differs from Aspire's cached value, and the {Winner} one is deployed; pass --clear-cache",
            parameter.Name,
            IsExplicit(own) ? "given" : "cached");
        return IsExplicit(own) ? ValueIn(own, key)! : value;
    }

    private static bool IsExplicit(IConfigurationProvider provider) =>
        provider is EnvironmentVariablesConfigurationProvider or CommandLineConfigurationProvider;

    private static string? ValueIn(IConfigurationProvider provider, string key) =>
        provider.TryGet(key, out var value) || provider.TryGet(key.Replace('-', '_'), out value) ? value : null;
}

using System.Globalization;

namespace SwarmOrleans.Hosting.Deploying;

/// <summary>A part of a value: text, or a parameter.</summary>
internal sealed record ValuePart(string Text = "", ParameterResource? Parameter = null, bool IsUriEscaped = false)
{
    /// <summary>Whether a value with this part has to be a secret. Compose cannot escape a variable, so only a template can.</summary>
    public bool NeedsSecret => Parameter is { } parameter && (parameter.Secret || parameter.Default is GenerateParameterDefault || IsUriEscaped);
}

/// <summary>Resolves Aspire's expressions as far as they are known when publishing. Parameters stay symbolic.</summary>
/// <param name="deployed">The resources whose endpoints tasks can reach.</param>
internal sealed class ValueReader(IReadOnlyCollection<IResource> deployed)
{
    /// <param name="value">A variable's value or an argument.</param>
    /// <param name="where">Names it in errors.</param>
    public async Task<List<ValuePart>> ReadAsync(object? value, string where) => value switch
    {
        null => [],
        string text => [new(text)],
        ParameterResource parameter => [new(Parameter: parameter)],
        EndpointReference endpoint => [Read(endpoint, EndpointProperty.Url, where)],
        EndpointReferenceExpression expression => [Read(expression.Endpoint, expression.Property, where)],
        ConnectionStringReference reference => await ReadAsync(reference.ConnectionStringExpression, where),
        IResourceWithConnectionString resource => await ReadAsync(resource.ConnectionStringExpression, where),
        IResourceBuilder<IResource> builder => await ReadAsync(builder.Resource, where),
        ReferenceExpression { IsConditional: true } choice =>
            await ReadAsync(string.Equals(await TextOfAsync(choice.Condition, where), choice.MatchValue, StringComparison.OrdinalIgnoreCase) ? choice.WhenTrue : choice.WhenFalse, where),
        ReferenceExpression expression => await ExpandAsync(expression, where),
        HostUrl url => [new(url.Url)],
        bool flag => [new(flag ? "true" : "false")],
        IFormattable number => [new(number.ToString(null, CultureInfo.InvariantCulture))],
        _ => throw new DistributedApplicationException($"{where}: a value of type {value.GetType().Name} cannot be deployed to a swarm"),
    };

    private async Task<string> TextOfAsync(object? value, string where)
    {
        var texts = await Task.WhenAll((await ReadAsync(value, where)).Select(async part => part.Parameter is null ? part.Text : await part.Parameter.GetValueAsync(CancellationToken.None)));
        return string.Concat(texts);
    }

    // Formatting with markers leaves the rules for braces to string.Format.
    private async Task<List<ValuePart>> ExpandAsync(ReferenceExpression expression, string where)
    {
        var markers = Enumerable.Range(0, expression.ValueProviders.Count).Select(index => (object)FormattableString.Invariant($"\0{index}\0"));
        var pieces = string.Format(CultureInfo.InvariantCulture, expression.Format, [.. markers]).Split('\0');
        var parts = new List<ValuePart> { new(pieces[0]) };
        for (var i = 1; i < pieces.Length; i += 2)
        {
            var index = int.Parse(pieces[i], CultureInfo.InvariantCulture);
            var inner = await ReadAsync(expression.ValueProviders[index], where);
            parts.AddRange(expression.StringFormats.ElementAtOrDefault(index)?.ToLowerInvariant() switch
            {
                null => inner,
                "uri" when !inner.Exists(part => part.IsUriEscaped) => inner.Select(part => part with { Text = Uri.EscapeDataString(part.Text), IsUriEscaped = part.Parameter is not null }),
                var format => throw new DistributedApplicationException($"{where}: the format {format} is not supported here"),
            });
            parts.Add(new(pieces[i + 1]));
        }

        return parts.FindAll(part => part is not { Text.Length: 0, Parameter: null });
    }

    private ValuePart Read(EndpointReference endpoint, EndpointProperty property, string where) => deployed.Any(r => r.Name == endpoint.Resource.Name)
        ? new ValuePart(ServiceEndpoints.Resolve(endpoint, property))
        : throw new DistributedApplicationException($"{where}: it refers to an endpoint of {endpoint.Resource.Name}, which is not deployed to this swarm");
}

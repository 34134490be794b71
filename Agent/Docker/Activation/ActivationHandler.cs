namespace SwarmOrleans.Agent.Docker;

/// <summary>Sends a request only once it has passed the gate, if there is one.</summary>
internal sealed class ActivationHandler(ActivationGate? gate, HttpMessageHandler transport)
    : DelegatingHandler(transport)
{
    protected override async Task<HttpResponseMessage> SendAsync(
        HttpRequestMessage request, CancellationToken cancellationToken)
    {
        if (gate is not null)
        {
            await gate.PassAsync(cancellationToken);
        }

        return await base.SendAsync(request, cancellationToken);
    }
}

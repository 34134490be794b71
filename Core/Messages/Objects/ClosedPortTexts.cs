using System.Globalization;

namespace SwarmOrleans.Contracts;

public sealed partial class ClosedPorts
{
    /// <summary>Such as "routed port 3000 is closed; the task listens on 0.0.0.0:80".</summary>
    public string Describe()
    {
        if (Reason.Length > 0)
        {
            return Reason;
        }

        var numbers = string.Join(", ", Ports.Select(port => port.ToString(CultureInfo.InvariantCulture)));
        var closed = Ports.Count == 1 ? $"routed port {numbers} is closed" : $"routed ports {numbers} are closed";
        var open = Listeners.Count == 0 ? "no TCP port" : string.Join(", ", Listeners);
        return $"{closed}; the task listens on {open}";
    }
}

namespace SwarmOrleans.Campaign;

/// <summary>This machine does not allow what a campaign needs: root, or a tool of the lab.</summary>
internal sealed class NotPossibleHereException(string message, Exception? inner = null) : Exception(message, inner);

using SwarmOrleans.Raft.Group;
using SwarmOrleans.Store.Log;

namespace SwarmOrleans.Raft.Engine;

/// <summary>
/// Finds out whether all members read entries in parts: one of an earlier version would stop at the first part. They are asked before the first long entry of a
/// leadership, and again when the group has changed.
/// </summary>
internal sealed class PartsAgreement(Func<IReadOnlyList<LogMember>> members, GroupClient peers, string self, TimeSpan timeout)
{
    private (string Group, bool IsAgreed) _known = ("", false);

    /// <summary>True unless a member says that it does not. Who does not answer in time is not waited for. Never concurrently with itself.</summary>
    public async ValueTask<bool> AskAsync(long term, CancellationToken cancellationToken)
    {
        var others = members().Select(m => m.Address).Where(a => a != self).Order(StringComparer.Ordinal).ToList();
        var group = $"{term} {string.Join(' ', others)}";
        if (_known.Group != group)
        {
            var answers = await Task.WhenAll(others.Select(a => peers.ReadsPartsAsync(a, timeout, cancellationToken)));
            _known = (group, answers.All(reads => reads));
        }

        return _known.IsAgreed;
    }
}

using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Silo.Ingress;

/// <summary>A reader's place in one node's access log. A failure becomes a warning, and keeps the place.</summary>
internal sealed class NodeAccessLog(string nodeId, AccessLogLink link, AccessLogWarnings warnings)
{
    private AccessLogCursor? _cursor;
    private Timestamp? _earliest;

    public bool IsConnected => link.IsOpen;

    /// <summary>The last page has not reached the end that the log had at the start of the round.</summary>
    public bool HasMore => IsConnected && _cursor?.Offset < _cursor?.End;

    /// <summary>A node that could not be read at the start adds only new entries later, not its whole past.</summary>
    public void SkipBacklogBefore(Timestamp start)
    {
        if (_cursor is null)
        {
            _earliest = start;
        }
    }

    public async Task ConnectAsync(Node node, bool waits, CancellationToken cancellationToken)
    {
        if (node.Status?.State == NodeStatus.Types.State.Down)
        {
            Fail("it is down");
            return;
        }

        if (!node.RunsSwarmd())
        {
            Fail("it is a stock Docker engine, which has no proxy");
            return;
        }

        try
        {
            await link.OpenAsync(waits, cancellationToken);
        }
        catch (NodeStreamException e)
        {
            Fail(e.Message);
        }
    }

    /// <summary>The next page; an empty one after a failure.</summary>
    public async Task<AccessLogPage> ReadAsync(AccessLogQuery common, CancellationToken cancellationToken)
    {
        var query = new AccessLogQuery(common) { Cursor = _cursor };
        if (_earliest is not null && (query.Filter.Since is null || query.Filter.Since < _earliest))
        {
            query.Filter.Since = _earliest;
        }

        try
        {
            var page = await link.AskAsync(query, cancellationToken);
            if (page.Cursor is null || page.Entries.Count > query.Limit || !page.Entries.All(AccessLogFormat.IsValid))
            {
                throw new NodeStreamException("its agent sent an invalid reply");
            }

            _cursor = page.Cursor;
            warnings.Observe(page, query.Filter.Since);
            foreach (var entry in page.Entries)
            {
                entry.NodeId = nodeId;
            }

            return page;
        }
        catch (NodeStreamException e)
        {
            Fail(e.Message);
            return new AccessLogPage();
        }
    }

    public Task CloseAsync() => link.CloseAsync();

    private void Fail(string reason)
    {
        link.Disconnect();
        warnings.Fail(reason);
    }
}

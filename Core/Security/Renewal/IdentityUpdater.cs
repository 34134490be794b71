namespace SwarmOrleans.Security;

/// <summary>Validates, persists and then activates a new node identity.</summary>
public sealed class IdentityUpdater(StateDirectory state, SecurityConfig security, TimeProvider time)
{
    // Certificates come from the renewer, roots from the session.
    private readonly Lock _lock = new();
    private bool _isRootUnsaved;

    /// <summary>The identity in use.</summary>
    public NodeIdentity Current => security.Current;

    /// <summary>Takes a renewed certificate and its key.</summary>
    /// <exception cref="InvalidDataException">They do not fit, are of another node or do not lead to a root that this node trusts; nothing has changed.</exception>
    public void Renew(byte[] certificatePem, string keyPem)
    {
        lock (_lock)
        {
            var renewed = NodeIdentity.Create(certificatePem, keyPem, Current.RootPem, time.GetUtcNow());
            if (renewed.Self.NodeId != Current.Self.NodeId || renewed.Self.ClusterId != Current.Self.ClusterId)
            {
                throw new InvalidDataException($"the certificate belongs to node {renewed.Self.NodeId}, not to {Current.Self.NodeId}");
            }

            Take(renewed);
        }
    }

    /// <summary>Certifies the present key again, with a CA whose key this node has.</summary>
    /// <exception cref="InvalidDataException">The result is not trusted; nothing has changed.</exception>
    internal void RenewWith(NodeAuthority authority)
    {
        lock (_lock)
        {
            var self = Current.Self;
            var request = CertificateSigningRequest.For(Current.KeyPem);
            var issued = authority.Issue(request.CsrPem, self.NodeId, self.Role, self.ClusterId, time.GetUtcNow());
            Renew(issued, request.KeyPem);
        }
    }

    /// <summary>Changes to the stored certificate that suits the clock best.</summary>
    internal void Reload()
    {
        lock (_lock)
        {
            var stored = state.LoadNearestIdentity(time.GetUtcNow());
            if (!stored.Certificate.Equals(Current.Certificate))
            {
                security.Replace(stored);
            }
        }
    }

    /// <summary>Trusts other roots, as a manager has said in a session: only if they vouch for this node's own certificate.</summary>
    /// <returns>False when nothing has changed.</returns>
    /// <exception cref="InvalidDataException">They do not, or are no roots; nothing has changed.</exception>
    public bool AdoptRoot(byte[] rootPem)
    {
        lock (_lock)
        {
            var current = Current;
            if (current.RootPem.AsSpan().SequenceEqual(rootPem))
            {
                return false;
            }

            RootBundle.Parse(rootPem, time.GetUtcNow());
            var next = NodeIdentity.Create(current.CertificatePem, current.KeyPem, rootPem, time.GetUtcNow());

            // The node must keep its session, also while its disk is full.
            _isRootUnsaved = !TrySave(next);
            security.Replace(next);
            return true;
        }
    }

    /// <summary>
    /// Stores a root that the disk has refused. With the old one, a restarted node would soon trust no manager.
    /// </summary>
    internal void SaveRootIfUnsaved()
    {
        lock (_lock)
        {
            if (_isRootUnsaved)
            {
                _isRootUnsaved = !TrySave(Current);
            }
        }
    }

    private bool TrySave(NodeIdentity identity)
    {
        try
        {
            state.SaveIdentity(identity.CertificatePem, identity.KeyPem, identity.RootPem);
            return true;
        }
        catch (IOException)
        {
            return false;
        }
    }

    private void Take(NodeIdentity identity)
    {
        state.SaveIdentity(identity.CertificatePem, identity.KeyPem, identity.RootPem);
        security.Replace(identity);
    }
}

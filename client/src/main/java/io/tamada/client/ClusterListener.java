package io.tamada.client;

/// Receives the changes of a cluster, and is notified when the DCS cannot be read. All calls come
/// from one thread.
public interface ClusterListener {

    /// Called with the current state, after each change other than of WAL positions, and after
    /// [#dcsBack()].
    void changed(ClusterState state);

    /// Called once when the DCS cannot be read. The last state may be outdated from then on. The
    /// watch keeps trying.
    ///
    /// @param cause [ClientException.InvalidConfiguration] if the DCS rejects the credentials
    void dcsLost(ClientException cause);

    /// Called once when the DCS can be read again.
    void dcsBack();
}

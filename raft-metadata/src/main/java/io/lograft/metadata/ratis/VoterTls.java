package io.lograft.metadata.ratis;

import java.util.List;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLSession;
import javax.net.ssl.TrustManager;

/**
 * Supplies the TLS keys, trust and policy with which voters authenticate each other on the Raft port. Thread-safe and
 * non-blocking.
 */
public interface VoterTls {
    /**
     * Returns the key manager. Ratis fetches the key and trust managers only once, so they must reload renewed files
     * themselves.
     */
    KeyManager keyManager();

    TrustManager trustManager();

    /** Returns true if outgoing connections use TLS. It is false while some voter may not support TLS yet. */
    boolean dialsTls();

    /** Returns whether the peer of this TLS session has a broker certificate that is currently valid. */
    boolean isBroker(SSLSession session);

    /** Returns whether voters may currently connect without TLS. */
    boolean admitsPlaintext();

    List<String> versions();

    /** The cipher suites; empty for the usual ones. */
    List<String> suites();
}

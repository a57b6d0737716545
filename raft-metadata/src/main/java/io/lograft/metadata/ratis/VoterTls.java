package io.lograft.metadata.ratis;

import java.util.List;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLSession;
import javax.net.ssl.TrustManager;

/** How voters prove to each other that they are brokers. Safe for use by several threads; nothing blocks. */
public interface VoterTls {
    /** Ratis asks once, so the managers themselves follow renewed files. */
    KeyManager keyManager();

    TrustManager trustManager();

    /** False while some voter may speak no TLS yet. */
    boolean dialsTls();

    /** True while the other side of the session has a valid certificate of a broker. */
    boolean isBroker(SSLSession session);

    /** True while some voter may dial without TLS. */
    boolean admitsPlaintext();

    List<String> versions();

    /** The cipher suites; empty for the usual ones. */
    List<String> suites();
}

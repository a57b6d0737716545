package io.lograft.it.remote;

import org.junit.jupiter.api.Tag;

@Tag("storage")
@Tag("long")
class S3ProxyFaultsTest extends TieredFaults {
    S3ProxyFaultsTest() {
        super(S3Program.S3PROXY, 256 << 10);
    }
}

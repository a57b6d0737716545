package io.lograft.it.remote;

import org.junit.jupiter.api.Tag;

@Tag("storage")
class S3ProxyStoreTest extends S3ServerContract {
    S3ProxyStoreTest() {
        super(S3Program.S3PROXY);
    }
}

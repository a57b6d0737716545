package io.lograft.it.remote;

import org.junit.jupiter.api.Tag;

@Tag("storage")
@Tag("seaweedfs")
class SeaweedStoreTest extends S3ServerContract {
    SeaweedStoreTest() {
        super(S3Program.SEAWEEDFS);
    }
}

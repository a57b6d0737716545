package io.lograft.it.remote;

import org.junit.jupiter.api.Tag;

@Tag("storage")
@Tag("seaweedfs")
class SeaweedFaultsTest extends TieredFaults {
    SeaweedFaultsTest() {
        super(S3Program.SEAWEEDFS, 4 << 20);
    }
}

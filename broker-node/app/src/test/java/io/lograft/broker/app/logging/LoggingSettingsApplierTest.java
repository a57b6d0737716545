package io.lograft.broker.app.logging;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

class LoggingSettingsApplierTest {
    private final Logger replicas = LoggerFactory.getLogger("io.lograft.broker.replica.Some");
    private final Logger raft = LoggerFactory.getLogger("org.apache.ratis.grpc.server.GrpcLogAppender");

    @AfterEach
    void reset() {
        LoggingSettingsApplier.OF_PROCESS.use("info", "text");
    }

    @Test
    void aLevelHoldsUntilItIsTakenBack() {
        LoggingSettingsApplier.OF_PROCESS.use(
                "error, io.lograft.broker.replica=DEBUG," + raft.getName() + "=warn", "text");
        assertThat(replicas.isDebugEnabled()).isTrue();
        assertThat(raft.isWarnEnabled()).isTrue();

        reset();
        assertThat(replicas.isDebugEnabled()).isFalse();
        assertThat(replicas.isWarnEnabled()).isTrue();
        assertThat(raft.isWarnEnabled()).as("what Ratis warns of at each start").isFalse();
    }
}

package io.lograft.broker.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.concurrent.ManualLoop;
import io.lograft.metadata.command.BrokerRef;
import io.lograft.metadata.command.DirectoryId;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class FailedDirectoryReporterTest {
    private static final BrokerRef REGISTRATION = new BrokerRef(new BrokerId(3), 79);
    private static final List<DirectoryId> FAILED = List.of(new DirectoryId(new UUID(1, 2)));

    private final ManualLoop time = new ManualLoop();
    private MetadataCommandReply reply = MetadataCommandReply.refused(ErrorCode.OUTCOME_UNKNOWN, "the term has ended");
    private long brokerEpoch = REGISTRATION.epoch();
    private final FailedDirectoryReporter report = new FailedDirectoryReporter(
            time.loop(), command -> CompletableFuture.completedFuture(reply), () -> brokerEpoch);

    @Test
    void aReportThatTheControllerDidNotTakeIsRepeated() {
        CompletableFuture<Void> known = report.send(REGISTRATION, FAILED);
        time.pass(3 * FailedDirectoryReporter.RETRY_MS);
        assertThat(known).isNotDone();

        reply = MetadataCommandReply.OK;
        time.pass(2 * FailedDirectoryReporter.RETRY_MS);
        assertThat(known).isCompleted();
    }

    @Test
    void itEndsWithItsRegistration() {
        CompletableFuture<Void> known = report.send(REGISTRATION, FAILED);
        brokerEpoch++;
        time.pass(2 * FailedDirectoryReporter.RETRY_MS);
        assertThat(known).isCompleted();
    }

    @Test
    void aBrokerWithSoundDirectoriesDoesNotWait() {
        assertThat(report.send(REGISTRATION, List.of())).isCompleted();
    }
}

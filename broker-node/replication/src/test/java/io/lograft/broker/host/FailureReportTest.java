package io.lograft.broker.host;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.concurrent.ManualLoop;
import io.lograft.metadata.command.BrokerRef;
import io.lograft.metadata.command.CommandReply;
import io.lograft.metadata.command.DirectoryId;
import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class FailureReportTest {
    private static final BrokerRef REGISTRATION = new BrokerRef(new BrokerId(3), 79);
    private static final List<DirectoryId> FAILED = List.of(new DirectoryId(new UUID(1, 2)));

    private final ManualLoop time = new ManualLoop();
    private CommandReply reply = CommandReply.refused(ErrorCode.OUTCOME_UNKNOWN, "the term has ended");
    private long brokerEpoch = REGISTRATION.epoch();
    private final FailureReport report =
            new FailureReport(time.loop(), command -> CompletableFuture.completedFuture(reply), () -> brokerEpoch);

    @Test
    void aReportThatTheControllerDidNotTakeIsRepeated() {
        CompletableFuture<Void> known = report.send(REGISTRATION, FAILED);
        time.pass(3 * FailureReport.AGAIN_MS);
        assertThat(known).isNotDone();

        reply = CommandReply.OK;
        time.pass(2 * FailureReport.AGAIN_MS);
        assertThat(known).isCompleted();
    }

    @Test
    void itEndsWithItsRegistration() {
        CompletableFuture<Void> known = report.send(REGISTRATION, FAILED);
        brokerEpoch++;
        time.pass(2 * FailureReport.AGAIN_MS);
        assertThat(known).isCompleted();
    }

    @Test
    void aBrokerWithSoundDirectoriesDoesNotWait() {
        assertThat(report.send(REGISTRATION, List.of())).isCompleted();
    }
}

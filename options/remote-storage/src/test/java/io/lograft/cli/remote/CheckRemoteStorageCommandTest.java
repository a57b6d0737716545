package io.lograft.cli.remote;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.client.StorageCheck;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests the error line of {@code storage check}. */
final class CheckRemoteStorageCommandTest {
    @Test
    void namesTheBrokerOnce() {
        assertThat(summary("broker 2 did not answer: timeout"))
                .isEqualTo("the check failed at 1 of 1 brokers: broker 2 did not answer: timeout");
        assertThat(summary("access denied")).isEqualTo("the check failed at 1 of 1 brokers: broker 2: access denied");
    }

    private static String summary(String failure) {
        Optional<Duration> none = Optional.empty();
        StorageCheck.Broker broker =
                new StorageCheck.Broker(2, "file:///store", none, none, none, none, Optional.of(failure));
        return CheckRemoteStorageCommand.summary(new StorageCheck(List.of(broker), List.of()));
    }
}

package io.lograft.broker.gateway;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.broker.usage.UnservedRequestTracker;
import io.lograft.client.LograftException;
import io.lograft.client.SendCallback;
import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import io.lograft.model.ProbeTopicNames;
import io.lograft.model.TopicId;
import io.lograft.model.TopicPartition;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ForwardedRequestTrackerTest {
    private long nowMs;
    private final UnservedRequestTracker unserved = new UnservedRequestTracker(() -> nowMs);
    private final ForwardedRequestTracker forwarded = new ForwardedRequestTracker(unserved);

    @Test
    void recordsForAnUnreachableLeaderShowAmongManyThatAreWritten() {
        List<SendCallback> stuck = new ArrayList<>();
        for (int i = 0; i < 1_000; i++) {
            forwarded.write(
                    "orders",
                    i % 3 == 0 ? stuck::add : sent -> sent.onCompletion(null, null),
                    (written, failure) -> {});
        }
        nowMs = 20_000;
        assertThat(unserved.unserved()).singleElement().satisfies(one -> {
            assertThat(one.flow().name()).startsWith("writes to topic orders");
            assertThat(one.durationMs()).isEqualTo(20_000);
        });

        stuck.forEach(sent -> sent.onCompletion(null, null));
        assertThat(unserved.unserved()).isEmpty();
    }

    @Test
    void aClientsMistakeLeavesNothingWaiting() {
        LograftException unknown = new LograftException(ErrorCode.UNKNOWN_TOPIC, "no such topic");
        forwarded.write("typo", sent -> sent.onCompletion(null, unknown), (written, failure) -> {});
        assertThatThrownBy(() -> forwarded.write(
                        "typo",
                        sent -> {
                            throw unknown;
                        },
                        (written, failure) -> {}))
                .isSameAs(unknown);
        nowMs = 5_000;

        assertThat(unserved.unserved()).isEmpty();
    }

    @Test
    void recordsThatFailBecauseTheirStreamEndsAreNotTheClustersFault() {
        LograftException closed = new LograftException(ErrorCode.UNAVAILABLE, "the producer is closed");
        ForwardedRequestTracker stream = forwarded.forStream();
        List<SendCallback> inFlight = new ArrayList<>();
        stream.write("orders", inFlight::add, (written, failure) -> {});

        stream.abort();
        inFlight.getFirst().onCompletion(null, closed);
        nowMs = 5_000;
        assertThat(unserved.unserved()).isEmpty();

        forwarded.write("orders", sent -> sent.onCompletion(null, closed), (written, failure) -> {});
        assertThat(unserved.unserved()).as("another stream's failure").hasSize(1);
    }

    @Test
    void theRequestsOfAProbeAreLeftOut() {
        String probe = ProbeTopicNames.of(new BrokerId(1), new TopicId(7, 8));
        LograftException away = new LograftException(ErrorCode.UNAVAILABLE, "no leader answers");
        forwarded.write(probe, sent -> sent.onCompletion(null, away), (written, failure) -> {});
        forwarded.readFails(new TopicPartition(probe, 0), away);
        assertThatThrownBy(() -> forwarded.writeAndWait(probe, () -> {
                    throw away;
                }))
                .isSameAs(away);
        assertThat(unserved.unserved()).isEmpty();

        forwarded.readFails(new TopicPartition(ProbeTopicNames.PREFIX + "s", 0), away);
        assertThat(unserved.unserved()).as("a user's topic").hasSize(1);
    }
}

package io.lograft.broker.queue.partition;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.broker.invariant.BrokenInvariantException;
import io.lograft.broker.queue.QueueKeyHasher;
import io.lograft.broker.queue.partition.OpenQueueRecord.State;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The transitions of a queue's record. */
final class OpenQueueRecordIndexTest {
    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
        DONE    | DELAYED QUEUED READY PAUSED DYING
        DELAYED | QUEUED READY DYING DONE
        QUEUED  | DELAYED READY LEASED DYING DONE
        READY   | DELAYED QUEUED LEASED DYING DONE
        LEASED  | QUEUED READY PAUSED DYING DONE
        PAUSED  | QUEUED READY DYING DONE
        DYING   | DONE
        """)
    void aStateLeadsOnlyToThese(State from, String legal) {
        assertThat(Stream.of(State.values())
                        .filter(to -> to != from && from.mayBecome(to))
                        .map(State::name)
                        .collect(Collectors.joining(" ")))
                .isEqualTo(legal);
    }

    @Test
    void anIllegalMoveIsNamedAndChangesNothing() {
        OpenQueueRecordIndex records = new OpenQueueRecordIndex();
        OpenQueueRecord record = new OpenQueueRecord(7, QueueKeyHasher.UNKNOWN);
        records.move(record, State.DYING);

        assertThatThrownBy(() -> records.move(record, State.READY))
                .isInstanceOf(BrokenInvariantException.class)
                .hasMessage("a record of a queue is DYING, and cannot become READY");

        assertThat(record.state()).isEqualTo(State.DYING);
        assertThat(records.count(State.DYING)).isOne();
        assertThat(records.readyFrom(0)).isNull();
    }
}

package io.lograft.broker.kafka.mapping;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.kafka.ScriptedQueues;
import io.lograft.broker.kafka.ServedBroker;
import io.lograft.model.ErrorCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Holds the table of error codes against what clients do about them. */
final class KafkaErrorsTest {
    static Set<ApiKeys> served() {
        try (ServedBroker broker = new ServedBroker(new ScriptedQueues())) {
            return broker.served();
        }
    }

    /** The passing trouble that a request can meet. */
    private static Set<ErrorCode> troubleOf(ApiKeys request) {
        Set<ErrorCode> causes = EnumSet.copyOf(KafkaErrors.TRANSIENT);
        List<ErrorCode> ofPartition = List.of(
                ErrorCode.NOT_LEADER, ErrorCode.LEADER_NOT_AVAILABLE, ErrorCode.STORAGE_ERROR, ErrorCode.DISK_FULL);
        switch (request) {
            case PRODUCE -> {
                causes.addAll(ofPartition);
                causes.addAll(List.of(
                        ErrorCode.NOT_ENOUGH_REPLICAS,
                        ErrorCode.NOT_ENOUGH_REPLICAS_AFTER_APPEND,
                        ErrorCode.UNKNOWN_PRODUCER));
            }
            case FETCH, LIST_OFFSETS, OFFSET_FOR_LEADER_EPOCH, DELETE_RECORDS -> {
                causes.addAll(ofPartition);
                causes.addAll(List.of(
                        ErrorCode.OFFSET_NOT_AVAILABLE, ErrorCode.FENCED_LEADER_EPOCH, ErrorCode.UNKNOWN_LEADER_EPOCH));
            }
            case SHARE_FETCH, SHARE_ACKNOWLEDGE -> {
                causes.addAll(ofPartition);
                causes.addAll(List.of(ErrorCode.NOT_COORDINATOR, ErrorCode.COORDINATOR_NOT_AVAILABLE));
            }
            case FIND_COORDINATOR, LIST_GROUPS, LIST_TRANSACTIONS, INIT_PRODUCER_ID ->
                causes.add(ErrorCode.COORDINATOR_NOT_AVAILABLE);
            default -> causes.addAll(List.of(ErrorCode.NOT_COORDINATOR, ErrorCode.COORDINATOR_NOT_AVAILABLE));
        }
        return causes;
    }

    @ParameterizedTest
    @MethodSource("served")
    void passingTroubleIsNeverAnsweredWithAFatalCode(ApiKeys request) {
        for (ErrorCode cause : troubleOf(request)) {
            Errors sent = KafkaErrors.of(request, cause);
            assertThat(ClientReactions.RETRIABLE).as("for %s", cause).contains(sent);
            ClientReactions.survivedIn(request)
                    .forEach((library, survived) -> assertThat(survived)
                            .as("%s, for %s", library, cause)
                            .contains(sent));
        }
    }

    /** After any code but those that it knows as fatal, librdkafka asks again for ever, and shows no error. */
    @ParameterizedTest
    @EnumSource(
            names = {
                "INCONSISTENT_GROUP_PROTOCOL",
                "INVALID_SESSION_TIMEOUT",
                "INVALID_GROUP_ID",
                "INVALID_TOPIC_NAME",
                "INVALID_REQUEST"
            })
    void aMemberThatCanNeverJoinIsEnded(ErrorCode cause) {
        assertThat(KafkaErrors.of(ApiKeys.CONSUMER_GROUP_HEARTBEAT, cause))
                .isIn(Errors.INVALID_REQUEST, Errors.GROUP_ID_NOT_FOUND);
    }

    @ParameterizedTest
    @EnumSource(names = {"UNKNOWN_GROUP", "UNKNOWN_MEMBER", "ILLEGAL_GENERATION"})
    void aMemberThatWasRemovedJoinsAgain(ErrorCode cause) {
        assertThat(KafkaErrors.of(ApiKeys.CONSUMER_GROUP_HEARTBEAT, cause))
                .isIn(Errors.UNKNOWN_MEMBER_ID, Errors.FENCED_MEMBER_EPOCH);
    }

    @ParameterizedTest
    @CsvSource({
        "END_TXN, 1, PRODUCER_FENCED, INVALID_PRODUCER_EPOCH",
        "END_TXN, 2, PRODUCER_FENCED, PRODUCER_FENCED",
        "END_TXN, 5, TRANSACTION_ABORTED, PRODUCER_FENCED",
        "END_TXN, 5, INVALID_TRANSACTION_STATE, INVALID_TXN_STATE",
        "INIT_PRODUCER_ID, 3, PRODUCER_FENCED, INVALID_PRODUCER_EPOCH",
        "INIT_PRODUCER_ID, 4, PRODUCER_FENCED, PRODUCER_FENCED",
        "TXN_OFFSET_COMMIT, 5, PRODUCER_FENCED, INVALID_PRODUCER_EPOCH",
        "TXN_OFFSET_COMMIT, 3, INVALID_TRANSACTION_STATE, INVALID_TXN_STATE",
        "TXN_OFFSET_COMMIT, 4, INVALID_TRANSACTION_STATE, TRANSACTION_ABORTABLE",
        "PRODUCE, 13, TRANSACTION_ABORTED, INVALID_PRODUCER_EPOCH",
        "PRODUCE, 10, INVALID_TRANSACTION_STATE, INVALID_TXN_STATE",
        "PRODUCE, 11, INVALID_TRANSACTION_STATE, TRANSACTION_ABORTABLE"
    })
    void aProducerGetsOnlyCodesThatItsVersionKnows(ApiKeys request, short version, ErrorCode cause, Errors sent) {
        assertThat(KafkaErrors.inVersion(request, version, KafkaErrors.code(request, cause)))
                .isEqualTo(sent.code());
    }

    @Test
    void onlySuccessIsAnsweredWithoutAnError() {
        for (ApiKeys request : ApiKeys.values()) {
            assertThat(EnumSet.allOf(ErrorCode.class))
                    .filteredOn(cause -> KafkaErrors.of(request, cause) == Errors.NONE)
                    .containsExactly(ErrorCode.NONE);
        }
    }

    /** The manual's table has requests, causes and the code, where "temporary failure" stands for a transient cause. */
    @Test
    void theManualsTableIsTrue() throws IOException {
        List<String[]> rows = Files.readAllLines(Path.of("../docs/reference/kafka-compatibility.md")).stream()
                .dropWhile(line -> !line.startsWith("| request | cause |"))
                .takeWhile(line -> line.startsWith("|"))
                .skip(2)
                .map(line -> line.replace("`", "").split(" *\\| *", -1))
                .toList();
        assertThat(rows).isNotEmpty();
        for (String[] row : rows) {
            for (String name : row[1].split(", ", -1)) {
                ApiKeys request = Stream.of(ApiKeys.values())
                        .filter(api -> api.name.equals(name))
                        .findFirst()
                        .orElseThrow();
                Stream.of(row[2].split(", ", -1))
                        .flatMap(cause -> cause.equals("temporary failure")
                                ? KafkaErrors.TRANSIENT.stream()
                                : Stream.of(ErrorCode.valueOf(cause)))
                        .filter(cause -> !isDecidedEarlier(rows, row, name, cause))
                        .forEach(cause -> assertThat(KafkaErrors.of(request, cause))
                                .as("%s, %s", name, cause)
                                .isEqualTo(Errors.valueOf(row[3])));
            }
        }
    }

    private static boolean isDecidedEarlier(List<String[]> rows, String[] row, String request, ErrorCode cause) {
        return rows.subList(0, rows.indexOf(row)).stream()
                .anyMatch(earlier -> List.of(earlier[1].split(", ", -1)).contains(request)
                        && List.of(earlier[2].split(", ", -1)).contains(cause.name()));
    }
}

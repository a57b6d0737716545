package io.lograft.broker.kafka.group;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.kafka.ServedBroker;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.setting.StreamsChangelogs;
import io.lograft.model.TopicId;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData.JoinGroupRequestProtocol;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Which groups wait for a changelog that a failover or a restore has marked. */
final class UnconfirmedChangelogTest {
    private static final String CHANGELOG = "word-count-totals-changelog";

    /** The member has an old id, so its group tells it to join as a new one. */
    private static final Errors ANSWER_OF_THE_GROUP = Errors.UNKNOWN_MEMBER_ID;

    private final ServedBroker broker = new ServedBroker();

    @BeforeEach
    void markTheChangelog() {
        broker.metadata().topic(new TopicId(9, 9), CHANGELOG, 1);
        submit(new MetadataCommand.AlterTopic(
                CHANGELOG, StreamsChangelogs.marked(CHANGELOG, Map.of()), new TreeSet<>(), false));
    }

    @AfterEach
    void close() {
        broker.close();
    }

    @Test
    void itsApplicationWaitsUntilAResetHasDeletedIt() {
        assertThat(join("word-count", "stream")).isEqualTo(Errors.COORDINATOR_LOAD_IN_PROGRESS);

        submit(new MetadataCommand.DeleteTopic(CHANGELOG, Optional.empty()));

        assertThat(join("word-count", "stream")).isEqualTo(ANSWER_OF_THE_GROUP);
    }

    @Test
    void otherApplicationsAndPlainConsumersDoNotWait() {
        assertThat(join("word-co", "stream")).isEqualTo(ANSWER_OF_THE_GROUP);
        assertThat(join("word-count-totals", "stream")).isEqualTo(ANSWER_OF_THE_GROUP);
        assertThat(join("word", "range")).isEqualTo(ANSWER_OF_THE_GROUP);
    }

    private void submit(MetadataCommand command) {
        assertThat(broker.metadata().submit(command).join().isOk()).isTrue();
    }

    private Errors join(String group, String assignor) {
        JoinGroupRequestData join = new JoinGroupRequestData()
                .setGroupId(group)
                .setMemberId("from before the failover")
                .setProtocolType("consumer")
                .setSessionTimeoutMs(10_000)
                .setRebalanceTimeoutMs(10_000);
        join.protocols().add(new JoinGroupRequestProtocol().setName(assignor));
        return Errors.forCode(((JoinGroupResponseData) broker.ask(ApiKeys.JOIN_GROUP, join)).errorCode());
    }
}

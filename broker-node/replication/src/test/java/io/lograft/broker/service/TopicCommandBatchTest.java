package io.lograft.broker.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.fuzz.FuzzedMetadata;
import io.lograft.metadata.command.MetadataCommand;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.metadata.command.TopicDefaults;
import io.lograft.model.ErrorCode;
import io.lograft.model.TopicId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** How the commands of one request go to the controller. */
final class TopicCommandBatchTest {
    private final FuzzedMetadata metadata = new FuzzedMetadata();
    private final List<MetadataCommand> sent = new ArrayList<>();
    private final Queue<Runnable> open = new ArrayDeque<>();
    private final List<CompletableFuture<MetadataCommandReply>> replies = new ArrayList<>();

    @Test
    void aLargeRequestGoesInTurns() {
        batch(2 * TopicCommandBatch.CHANGES_MAX + 2, 1, this::later).send();

        assertThat(open).hasSize(1);
        answerAll();
        assertThat(sent).hasSize(3).allMatch(MetadataCommand.ChangeTopics.class::isInstance);
        assertThat(errors()).containsOnly(ErrorCode.NONE);
    }

    @Test
    void topicsThatNoRequestNamedForCreationAreCreatedUpToTheLimit() {
        batch(3, 4_000, metadata::submit).sendUpToTheLimit();

        assertThat(errors()).containsExactly(ErrorCode.NONE, ErrorCode.NONE, ErrorCode.BUSY);
    }

    @Test
    void nothingIsSentAfterTheTimeout() {
        TimedMetadataCommandSubmitter controller = (command, timeoutMs) -> later(command);
        batch(2, 1, controller.within(0)).send();

        assertThat(sent).isEmpty();
        assertThat(errors()).containsOnly(ErrorCode.REQUEST_TIMED_OUT);
    }

    @Test
    void theControllerRefusesAMixOfDeletionsAndOtherCommands() {
        TopicCommandBatch batch = batch(1, 1, metadata::submit);
        replies.add(batch.submit(new MetadataCommand.DeleteTopic("t0", Optional.empty())));
        batch.send();

        assertThat(errors()).containsOnly(ErrorCode.INVALID_REQUEST);
        assertThat(metadata.image().topics()).isEmpty();
    }

    private TopicCommandBatch batch(int topicCount, int partitionCount, MetadataCommandSubmitter controller) {
        TopicCommandBatch batch = new TopicCommandBatch(metadata.image(), controller);
        for (int i = 0; i < topicCount; i++) {
            replies.add(batch.submit(new MetadataCommand.CreateTopic(
                    new TopicId(9, i),
                    "t" + i,
                    partitionCount,
                    1,
                    new TreeMap<>(),
                    TopicDefaults.STANDARD,
                    i,
                    false,
                    false,
                    false)));
        }
        return batch;
    }

    private CompletableFuture<MetadataCommandReply> later(MetadataCommand command) {
        CompletableFuture<MetadataCommandReply> reply = new CompletableFuture<>();
        sent.add(command);
        open.add(() -> reply.complete(metadata.submit(command).resultNow()));
        return reply;
    }

    private void answerAll() {
        while (!open.isEmpty()) {
            open.remove().run();
        }
    }

    private List<ErrorCode> errors() {
        return replies.stream().map(reply -> reply.resultNow().error()).toList();
    }
}

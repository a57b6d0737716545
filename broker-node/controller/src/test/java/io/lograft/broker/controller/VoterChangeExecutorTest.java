package io.lograft.broker.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Metadata;
import io.grpc.Status;
import io.lograft.broker.concurrent.ManualLoop;
import io.lograft.broker.fuzz.AnsweringChannel;
import io.lograft.broker.fuzz.FuzzedLoop;
import io.lograft.broker.fuzz.FuzzedMetadata;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.metadata.ratis.VoterSet;
import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import io.lograft.proto.v1.PrepareVoterResponse;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Adds broker 2, whose answer is written out, to voters that do what they are told. */
final class VoterChangeExecutorTest {
    private static final String DIRECTORY = "0123456789abcdef".repeat(2);

    private final FuzzedLoop loop = new FuzzedLoop();
    private final FuzzedMetadata metadata = new FuzzedMetadata();
    private final FuzzedQuorum quorum = new FuzzedQuorum(metadata);
    private final VoterSet before = quorum.voters();
    private final List<MetadataCommandReply> replies = new ArrayList<>();

    @AfterEach
    void stop() {
        loop.close();
    }

    private MetadataCommandReply add(String answer) {
        byte[] bytes = PrepareVoterResponse.newBuilder().setSelf(answer).build().toByteArray();
        VoterChangeExecutor changes = new VoterChangeExecutor(
                FuzzedMetadata.SELF, loop.loop(), broker -> Optional.of(new AnsweringChannel(bytes)), metadata::image);
        loop.loop().execute(() -> changes.add(quorum, FuzzedMetadata.OTHER, 1_000, replies::add));
        loop.settle();
        assertThat(replies).hasSize(1);
        return replies.get(0);
    }

    @Test
    void aBrokerThatIsReadyBecomesAVoter() {
        assertThat(add("2@host-2:7401#" + DIRECTORY).isOk()).isTrue();
        assertThat(quorum.voters().of(FuzzedMetadata.OTHER)).isPresent();
    }

    @Test
    void aNewControllerWaitsForTheFirstAnswersBeforeItRefuses() {
        ManualLoop time = removalAtANewController();
        time.pass(500);
        assertThat(replies).isEmpty();

        quorum.thirdHasAcknowledged(1_000);
        time.pass(100);
        assertThat(replies).containsExactly(MetadataCommandReply.OK);
    }

    @Test
    void aVoterThatAcknowledgesNothingIsNotWaitedForLong() {
        removalAtANewController().pass(3_000);
        assertThat(replies).extracting(MetadataCommandReply::error).containsExactly(ErrorCode.MAJORITY_WOULD_BE_LOST);
    }

    @Test
    void aControllerThatStepsDownMeanwhileSendsTheCallerOn() {
        ManualLoop time = removalAtANewController();
        time.pass(100);
        quorum.stepDown();
        time.pass(100);
        assertThat(replies).extracting(MetadataCommandReply::error).containsExactly(ErrorCode.NOT_CONTROLLER);
    }

    @ParameterizedTest
    @CsvSource({"2, NOT_CONTROLLER", "3, VOTER_NOT_CAUGHT_UP"})
    void aControllerThatIsToBeRemovedTriesThriceToHandOver(int failures, ErrorCode expected) {
        quorum.failHandOvers(failures);
        assertThat(removeSelfOfFour().error()).isEqualTo(expected);
    }

    @Test
    void aHandOverThatEndsInAnElectionSendsTheCallerOn() {
        quorum.deposeDuringNextChange();
        assertThat(removeSelfOfFour().error()).isEqualTo(ErrorCode.NOT_CONTROLLER);
    }

    private MetadataCommandReply removeSelfOfFour() {
        quorum.joins(2);
        ManualLoop time = new ManualLoop();
        VoterChangeExecutor changes =
                new VoterChangeExecutor(FuzzedMetadata.SELF, time.loop(), broker -> Optional.empty(), metadata::image);
        time.loop().execute(() -> changes.remove(quorum, FuzzedMetadata.SELF, 10_000, replies::add));
        time.pass(10);
        assertThat(replies).hasSize(1);
        return replies.get(0);
    }

    @Test
    void aControllerThatIsDeposedDuringAChangeDoesNotSayThatNothingWasDone() {
        quorum.deposeDuringNextChange();
        assertThat(add("2@host-2:7401#" + DIRECTORY).error()).isEqualTo(ErrorCode.OUTCOME_UNKNOWN);
    }

    private ManualLoop removalAtANewController() {
        ManualLoop time = new ManualLoop();
        quorum.thirdHasAcknowledged(-1);
        VoterChangeExecutor changes =
                new VoterChangeExecutor(FuzzedMetadata.SELF, time.loop(), broker -> Optional.empty(), metadata::image);
        time.loop().execute(() -> changes.remove(quorum, new BrokerId(4), 10_000, replies::add));
        return time;
    }

    /** On the controller's loop such an answer would end its process. */
    @Test
    void anAnswerThatMakesNoSenseIsARefusal() {
        MetadataCommandReply reply = add("2@host-2:7401");
        assertThat(reply.error()).isEqualTo(ErrorCode.INVALID_REQUEST);
        assertThat(reply.message()).contains("broker 2").contains("no directory id");
        assertThat(quorum.voters()).isEqualTo(before);
    }

    /** As where the metadata have an address that is another broker's by now. */
    @Test
    void anotherBrokerThanTheOneThatWasAskedForIsNotAdded() {
        MetadataCommandReply reply = add("9@host-2:7401#" + DIRECTORY);
        assertThat(reply.error()).isEqualTo(ErrorCode.INVALID_REQUEST);
        assertThat(reply.message()).contains("it says that it is 9@host-2");
        assertThat(quorum.voters()).isEqualTo(before);
    }

    @Test
    void aBrokerThatIsSlowToGetReadyIsAskedAgain() {
        byte[] ready = PrepareVoterResponse.newBuilder()
                .setSelf("2@host-2:7401#" + DIRECTORY)
                .build()
                .toByteArray();
        Deque<AnsweringChannel> answers = new ArrayDeque<>(List.of(late(), late(), new AnsweringChannel(ready)));

        assertThat(addOver(answers::remove)).isEqualTo(MetadataCommandReply.OK);
    }

    @Test
    void aBrokerThatNeverAnswersIsGivenUpInPlainWords() {
        assertThat(addOver(VoterChangeExecutorTest::late))
                .isEqualTo(MetadataCommandReply.refused(
                        ErrorCode.VOTER_NOT_CAUGHT_UP,
                        "broker 2 could not get ready to vote: no answer within 15 s; try again"));
    }

    private static AnsweringChannel late() {
        return new AnsweringChannel(Status.DEADLINE_EXCEEDED
                .withDescription(
                        "CallOptions deadline exceeded after 14.961s. Name resolution delay 0.000000000 seconds.")
                .asRuntimeException(new Metadata()));
    }

    private MetadataCommandReply addOver(Supplier<AnsweringChannel> channels) {
        ManualLoop time = new ManualLoop();
        VoterChangeExecutor changes = new VoterChangeExecutor(
                FuzzedMetadata.SELF, time.loop(), broker -> Optional.of(channels.get()), metadata::image);
        time.loop().execute(() -> changes.add(quorum, FuzzedMetadata.OTHER, 300_000, replies::add));
        time.pass(5_000);
        assertThat(replies).hasSize(1);
        return replies.get(0);
    }
}

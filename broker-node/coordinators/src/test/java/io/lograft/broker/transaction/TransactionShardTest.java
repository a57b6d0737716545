package io.lograft.broker.transaction;

import static io.lograft.broker.participant.TransactionProtocolVersion.CLASSIC;
import static io.lograft.broker.participant.TransactionProtocolVersion.V2;
import static io.lograft.broker.transaction.ShardScene.A;
import static io.lograft.broker.transaction.ShardScene.B;
import static io.lograft.broker.transaction.ShardScene.GROUP;
import static io.lograft.broker.transaction.ShardScene.ID;
import static io.lograft.broker.transaction.ShardScene.TIMEOUT_MS;
import static io.lograft.broker.transaction.ShardScene.code;
import static io.lograft.broker.transaction.ShardScene.granted;
import static io.lograft.record.TransactionMarker.Outcome.ABORT;
import static io.lograft.record.TransactionMarker.Outcome.COMMIT;
import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.participant.TransactionDecision;
import io.lograft.broker.participant.TransactionParticipant;
import io.lograft.broker.participant.TransactionProtocolVersion;
import io.lograft.broker.participant.TransactionReply;
import io.lograft.broker.participant.TransactionReply.Admitted;
import io.lograft.broker.participant.TransactionReply.Held;
import io.lograft.broker.participant.TransactionReply.Orphaned;
import io.lograft.broker.participant.TransactionRequest;
import io.lograft.broker.participant.TransactionalIdOverview;
import io.lograft.broker.participant.TransactionalIdOverview.State;
import io.lograft.broker.participant.TransactionalProducerIdAndEpoch;
import io.lograft.broker.participant.TransactionalProducerIds;
import io.lograft.broker.transaction.TransactionEffect.WriteMarker;
import io.lograft.model.ErrorCode;
import io.lograft.record.NamedProducerId;
import io.lograft.record.TransactionMarker.Outcome;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The coordinator under late, doubled and lost messages, and under changes of coordinator. */
final class TransactionShardTest {
    private static final long DAY_MS = 86_400_000;

    private final ShardScene scene = new ShardScene();

    @Nested
    class Ending {
        @Test
        void theDecisionIsStoredBeforeAnyMarkerOrAnswer() {
            TransactionalProducerIdAndEpoch producer = scene.init();
            scene.add(producer, A, GROUP);
            TransactionalProducerIdAndEpoch next = granted(scene.end(producer, COMMIT, V2));

            TransactionDecision decision = new TransactionDecision(producer, next.epoch(), 1, COMMIT);
            assertThat(next).isEqualTo(producer.next());
            assertThat(scene.effects.getFirst()).isInstanceOf(TransactionEffect.Append.class);
            assertThat(scene.markers).containsExactly(new WriteMarker(A, decision), new WriteMarker(GROUP, decision));
        }

        @Test
        void writtenMarkersCostTheNextTransactionNoRoundOfTheLog() {
            TransactionalProducerIdAndEpoch producer = scene.init();
            int records = scene.log.size();
            for (int i = 0; i < 3; i++) {
                scene.admit(producer, V2, A);
                producer = granted(scene.end(producer, COMMIT, V2));
                scene.writeMarkers();
            }
            assertThat(scene.log).hasSize(records + 6);

            scene.pass(TransactionalIdState.PROGRESS_WRITE_DELAY_MS);
            scene.failOver();
            assertThat(scene.markers).isEmpty();
            assertThat(scene.describe().state()).isEqualTo(State.COMPLETE_COMMIT);
        }

        @ParameterizedTest
        @EnumSource
        void theNextCoordinatorFinishesTheMarkersWhereverTheLastOneDied(Outcome outcome) {
            for (int written = 0; written <= 3; written++) {
                TransactionalProducerIdAndEpoch producer = scene.init();
                scene.add(producer, A, B, GROUP);
                scene.end(producer, outcome, CLASSIC);
                List<WriteMarker> all = List.copyOf(scene.markers);
                all.subList(0, written).forEach(scene::write);
                scene.pass(TransactionalIdState.PROGRESS_WRITE_DELAY_MS);

                scene.failOver();
                assertThat(scene.writeMarkers()).isEqualTo(all.subList(written, 3));
            }
        }

        @Test
        void aCommitCoversWhatWasAddedUnderTwoCoordinators() {
            TransactionalProducerIdAndEpoch producer = scene.init();
            scene.add(producer, A);
            scene.failOver();
            scene.add(producer, GROUP);
            scene.end(producer, COMMIT, CLASSIC);
            assertThat(scene.markers).extracting(WriteMarker::participant).containsExactly(A, GROUP);
        }

        @Test
        void aLateCopyOfACommitLeavesTheNextV2TransactionOpen() {
            TransactionalProducerIdAndEpoch first = scene.init();
            scene.admit(first, V2, A);
            TransactionalProducerIdAndEpoch second = granted(scene.end(first, COMMIT, V2));
            scene.writeMarkers();
            scene.admit(second, V2, A);

            assertThat(granted(scene.end(first, COMMIT, V2))).isEqualTo(second);
            assertThat(scene.markers).isEmpty();
            assertThat(scene.describe().state()).isEqualTo(State.ONGOING);
        }

        @Test
        void aClassicCommitFromAnOlderConnectionLeavesTheNextTransactionOpen() {
            TransactionalProducerIdAndEpoch producer = scene.init();
            scene.ask(new TransactionRequest.Add(ID, producer, List.of(A), 8));

            assertThat(scene.ask(new TransactionRequest.End(ID, producer, COMMIT, CLASSIC, 7, OptionalLong.empty())))
                    .isEqualTo(new TransactionReply.Overtaken());
            assertThat(scene.markers).isEmpty();
            granted(scene.ask(new TransactionRequest.End(ID, producer, COMMIT, CLASSIC, 9, OptionalLong.empty())));
        }

        @Test
        void flinkRepeatsItsCommitInAnyFlowAndAfterARestart() {
            TransactionalProducerIdAndEpoch producer = scene.init();
            scene.admit(producer, V2, A);
            for (TransactionProtocolVersion flow : List.of(CLASSIC, CLASSIC, V2, CLASSIC, V2)) {
                granted(scene.end(producer, COMMIT, flow));
                scene.failOver();
            }
            assertThat(scene.writeMarkers()).hasSize(1);
        }

        @ParameterizedTest
        @EnumSource
        void aTransactionCannotEndTheOtherWayToo(TransactionProtocolVersion flow) {
            for (Outcome outcome : Outcome.values()) {
                TransactionalProducerIdAndEpoch producer = scene.init();
                scene.add(producer, A);
                scene.end(producer, outcome, flow);
                assertThat(code(scene.end(producer, outcome == COMMIT ? ABORT : COMMIT, flow)))
                        .isEqualTo(ErrorCode.INVALID_TRANSACTION_STATE);
            }
        }

        @Test
        void aV2AbortWithNothingOpenRaisesTheEpochOnce() {
            TransactionalProducerIdAndEpoch producer = scene.init();
            assertThat(granted(scene.end(producer, ABORT, V2))).isEqualTo(producer.next());
            assertThat(granted(scene.end(producer, ABORT, V2))).isEqualTo(producer.next());
            assertThat(code(scene.admit(producer, V2, A))).isEqualTo(ErrorCode.PRODUCER_FENCED);
        }

        @Test
        void everyFinalAnswerToAProducerWaitsForAWriteWhichADeposedCoordinatorCannotCommit() {
            TransactionalProducerIdAndEpoch producer = scene.init();
            List<Runnable> requests = List.of(
                    () -> scene.end(producer, COMMIT, CLASSIC),
                    () -> scene.end(producer.next(), COMMIT, V2),
                    () -> scene.admit(producer, CLASSIC, A),
                    () -> scene.resolve(producer, A, -1),
                    () -> scene.add(producer, A),
                    () -> scene.add(producer, A),
                    () -> scene.end(producer, COMMIT, CLASSIC),
                    () -> scene.end(producer, COMMIT, CLASSIC));
            for (Runnable request : requests) {
                request.run();
                assertThat(scene.effects.getFirst()).isInstanceOf(TransactionEffect.Append.class);
                assertThat(scene.effects.getLast()).isInstanceOf(TransactionEffect.Reply.class);
            }
        }
    }

    @Nested
    class Adding {
        @Test
        void anAddIsStoredAtOnceAndAnsweredWhenItsOwnPartitionHasTheMarker() {
            TransactionalProducerIdAndEpoch producer = scene.init();
            scene.add(producer, A, B);
            scene.end(producer, COMMIT, CLASSIC);

            long add = scene.sendAdd(producer, A);
            assertThat(scene.effects).singleElement().isInstanceOf(TransactionEffect.Append.class);
            scene.write(scene.markers.getFirst());
            assertThat(scene.replyTo(add)).isEqualTo(new Admitted(2));
            assertThat(scene.markers).extracting(WriteMarker::participant).containsExactly(B);
        }

        @Test
        void aHeldAddLearnsAfterAWhileWhatItWaitsFor() {
            TransactionalProducerIdAndEpoch producer = scene.init();
            scene.add(producer, GROUP);
            scene.end(producer, COMMIT, CLASSIC);
            long add = scene.sendAdd(producer, GROUP);
            scene.pass(TransactionalIdState.HOLD_MS);
            assertThat(code(scene.replyTo(add))).isEqualTo(ErrorCode.BUSY);
            assertThat(scene.replyTo(add).toString()).contains("group 'billing'");
        }

        @Test
        void aParticipantGetsItsMarkersInOrderAndHoldsUpNoOther() {
            TransactionalProducerIdAndEpoch producer = scene.init();
            scene.add(producer, A);
            scene.end(producer, COMMIT, CLASSIC);
            long add = scene.sendAdd(producer, A, B);
            scene.end(producer, ABORT, CLASSIC);
            assertThat(code(scene.replyTo(add))).isEqualTo(ErrorCode.INVALID_TRANSACTION_STATE);

            scene.failOver();
            WriteMarker first = scene.markers.getFirst();
            assertThat(scene.markers).extracting(WriteMarker::participant).containsExactly(A, B);
            assertThat(first.decision().outcome()).isEqualTo(COMMIT);
            scene.write(first);
            scene.write(first);
            assertThat(scene.markers).extracting(WriteMarker::participant).containsExactly(B, A);
            assertThat(scene.describe().participants()).containsExactly(A, B);
        }

        @ParameterizedTest
        @EnumSource
        void aWriteBehindTheEndOfItsTransactionOpensNothing(TransactionProtocolVersion flow) {
            TransactionalProducerIdAndEpoch producer = scene.init();
            scene.add(producer, A);
            scene.end(producer, ABORT, flow);
            scene.writeMarkers();
            assertThat(code(scene.admit(producer, flow, A)).isRetriable()).isFalse();
            assertThat(scene.describe().state()).isEqualTo(State.COMPLETE_ABORT);
        }

        @Test
        void anotherProducersIdIsNotAdmitted() {
            TransactionalProducerIdAndEpoch producer = scene.init();
            TransactionalProducerIdAndEpoch other =
                    new TransactionalProducerIdAndEpoch(producer.producerId() + 1, producer.epoch());
            assertThat(code(scene.admit(other, V2, A))).isEqualTo(ErrorCode.UNKNOWN_TRANSACTIONAL_ID);
        }

        @Test
        void unfinishedTransactionsAndParticipantsAreBounded() {
            TransactionalProducerIdAndEpoch producer = scene.init();
            TransactionParticipant[] groups = IntStream.rangeClosed(0, TransactionParticipantHandler.GROUPS_MAX)
                    .mapToObj(i -> new TransactionParticipant.Group("g" + i))
                    .toArray(TransactionParticipant[]::new);
            assertThat(code(scene.add(producer, groups))).isEqualTo(ErrorCode.INVALID_REQUEST);

            for (int i = 0; i <= TransactionParticipantHandler.UNFINISHED_MAX; i++) {
                scene.add(producer, groups[i]);
                granted(scene.end(producer, COMMIT, CLASSIC));
            }
            assertThat(code(scene.add(producer, A))).isEqualTo(ErrorCode.BUSY);
            scene.writeMarkers();
            assertThat(scene.add(producer, A)).isInstanceOf(Admitted.class);
        }

        @Test
        void aCoordinatorThatHasLostTransactionsRetiresTheProducerId() {
            TransactionalProducerIdAndEpoch producer = scene.init();
            code(scene.ask(new TransactionRequest.Admit(ID, producer, V2, A, 40)));
            assertThat(granted(scene.end(producer, ABORT, V2)).producerId()).isNotEqualTo(producer.producerId());
        }
    }

    @Nested
    class Fencing {
        @Test
        void initAbortsAndWaitsForAllMarkers() {
            TransactionalProducerIdAndEpoch zombie = scene.init();
            scene.add(zombie, A, B);
            long init = scene.sendInit(Optional.empty());
            assertThat(scene.markers)
                    .extracting(WriteMarker::decision)
                    .containsOnly(new TransactionDecision(zombie, (short) 1, 1, ABORT));
            scene.write(scene.markers.getFirst());
            assertThat(scene.replyTo(init)).isNull();
            scene.writeMarkers();
            assertThat(granted(scene.replyTo(init))).isEqualTo(zombie.next());
        }

        @ParameterizedTest
        @EnumSource
        void aZombieCannotLearnItsSuccessorsEpoch(TransactionProtocolVersion flow) {
            TransactionalProducerIdAndEpoch zombie = scene.init();
            scene.add(zombie, A);
            scene.init();
            assertThat(List.of(
                            scene.end(zombie, ABORT, flow),
                            scene.end(zombie, COMMIT, flow),
                            scene.reinit(zombie),
                            scene.add(zombie, A)))
                    .extracting(ShardScene::code)
                    .containsOnly(ErrorCode.PRODUCER_FENCED);
        }

        @Test
        void aCommitThatSucceededBeforeTheFencingIsNotDenied() {
            TransactionalProducerIdAndEpoch zombie = scene.init();
            scene.add(zombie, A);
            scene.end(zombie, COMMIT, V2);
            scene.init();
            assertThat(granted(scene.end(zombie, COMMIT, V2))).isEqualTo(zombie);
        }

        @Test
        void aZombieHearsOfItsCommitOnlyWhenItsPartitionsFenceIt() {
            TransactionalProducerIdAndEpoch zombie = scene.init();
            scene.add(zombie, A);
            scene.end(zombie, COMMIT, V2);
            scene.sendInit(Optional.empty());

            long repeat = scene.sendRenewing(fresh ->
                    new TransactionRequest.End(ID, zombie, COMMIT, V2, TransactionRequest.NO_CONNECTION, fresh));
            assertThat(scene.replyTo(repeat)).isNull();

            scene.writeMarkers();
            assertThat(granted(scene.replyTo(repeat))).isEqualTo(zombie);
        }

        @Test
        void aProducerThatAsksForItsNextEpochTwiceGetsTheSameOne() {
            TransactionalProducerIdAndEpoch first = scene.init();
            TransactionalProducerIdAndEpoch second = granted(scene.reinit(first));
            assertThat(granted(scene.reinit(first))).isEqualTo(second).isEqualTo(first.next());
            granted(scene.reinit(second));
            assertThat(code(scene.reinit(first))).isEqualTo(ErrorCode.PRODUCER_FENCED);
        }

        @Test
        void onlyANewIdGetsEpochZero() {
            assertThat(scene.init().epoch()).isZero();
            TransactionalProducerIdAndEpoch last = scene.startAt(32_766, 5);
            TransactionalProducerIdAndEpoch renewed = scene.init();
            assertThat(renewed.producerId()).isNotEqualTo(last.producerId());
            assertThat(renewed.epoch()).isPositive();
            assertThat(code(scene.reinit(last))).isEqualTo(ErrorCode.PRODUCER_FENCED);
        }

        @Test
        void newIdsAreRefusedWhileTheKnownOnesFillTheirMemory() {
            ShardScene small = new ShardScene();
            small.idBytesMax = 2_000;
            small.failOver();
            var known = new TransactionRequest.Init("x".repeat(2_000), 1, Optional.empty(), OptionalLong.of(1));
            var another = new TransactionRequest.Init("another", 1, Optional.empty(), OptionalLong.of(2));
            assertThat(small.ask(known)).isInstanceOf(TransactionReply.Granted.class);
            small.failOver();
            assertThat(small.ask(another).toString()).contains("INVALID_REQUEST", "transactional.id.expiration.ms");
            assertThat(small.ask(known)).isInstanceOf(TransactionReply.Granted.class);
            small.pass(7 * DAY_MS);
            assertThat(small.ask(another)).isInstanceOf(TransactionReply.Granted.class);
        }

        @Test
        void anEmptyIdAndATimeoutAboveTheLimitAreRefused() {
            assertThat(code(scene.ask(new TransactionRequest.Init("", 1, Optional.empty(), OptionalLong.of(1)))))
                    .isEqualTo(ErrorCode.INVALID_REQUEST);
            assertThat(code(scene.ask(
                            new TransactionRequest.Init(ID, 3_600_001, Optional.empty(), OptionalLong.of(1)))))
                    .isEqualTo(ErrorCode.INVALID_TRANSACTION_TIMEOUT);
        }
    }

    @Nested
    class RunningOut {
        @ParameterizedTest
        @EnumSource
        void transactionsContinueAcrossAChangeOfProducerIdThoughEachResponseIsLostOnce(Outcome outcome) {
            TransactionalProducerIdAndEpoch first = scene.startAt(32_765, 0);
            TransactionalProducerIdAndEpoch producer = first;
            for (int i = 0; i < 4; i++) {
                scene.admit(producer, V2, A);
                TransactionalProducerIdAndEpoch next = granted(scene.end(producer, outcome, V2));
                scene.failOver();
                assertThat(granted(scene.end(producer, outcome, V2))).isEqualTo(next);
                assertThat(scene.writeMarkers())
                        .extracting(WriteMarker::decision)
                        .containsExactly(new TransactionDecision(
                                producer, producer.next().epoch(), i % 2 + 1, outcome));
                producer = next;
            }
            assertThat(producer).isEqualTo(new TransactionalProducerIdAndEpoch(first.producerId() + 1, (short) 2));
        }

        @Test
        void aTimeoutInTheLastEpochIsFollowedByANewProducerId() {
            TransactionalProducerIdAndEpoch last = scene.startAt(32_766, 0);
            scene.admit(last, V2, A);
            scene.pass(TIMEOUT_MS);
            assertThat(scene.writeMarkers().getFirst().decision().markerEpoch()).isEqualTo(Short.MAX_VALUE);
            code(scene.admit(last.next(), V2, A));

            TransactionalProducerIdAndEpoch renewed = granted(scene.end(last, ABORT, V2));
            assertThat(granted(scene.end(last, ABORT, V2))).isEqualTo(renewed);
            assertThat(granted(scene.reinit(last))).isEqualTo(renewed);
            assertThat(scene.admit(renewed, V2, A)).isEqualTo(new Admitted(1));
        }

        @Test
        void aProducerWithoutNumbersLeftGetsANewProducerId() {
            TransactionalProducerIdAndEpoch producer = scene.startAt(3, Integer.MAX_VALUE);
            assertThat(code(scene.add(producer, A))).isEqualTo(ErrorCode.UNKNOWN_TRANSACTIONAL_ID);
            assertThat(scene.add(granted(scene.reinit(producer)), A)).isEqualTo(new Admitted(1));
        }
    }

    @Nested
    class Time {
        @Test
        void aProducerWhoseTransactionTimedOutCanAbortAndBeginAnother() {
            TransactionalProducerIdAndEpoch producer = scene.init();
            scene.admit(producer, V2, A);
            scene.pass(TIMEOUT_MS - 1);
            scene.admit(producer, V2, B);
            assertThat(scene.markers).isEmpty();
            scene.pass(1);
            assertThat(scene.writeMarkers()).hasSize(2);

            assertThat(code(scene.admit(producer, V2, A))).isEqualTo(ErrorCode.TRANSACTION_ABORTED);
            assertThat(code(scene.end(producer, COMMIT, V2))).isEqualTo(ErrorCode.TRANSACTION_ABORTED);
            assertThat(scene.admit(granted(scene.end(producer, ABORT, V2)), V2, A))
                    .isEqualTo(new Admitted(2));
        }

        @Test
        void anIdleProducerOutlastsItsTimeoutAndItsCoordinator() {
            TransactionalProducerIdAndEpoch producer = scene.init();
            scene.pass(DAY_MS);
            scene.failOver();
            assertThat(scene.admit(producer, V2, A)).isEqualTo(new Admitted(1));
        }

        @Test
        void aProducerCanCommitAfterTheClockJumpedOrTheClusterWasDown() {
            TransactionalProducerIdAndEpoch producer = scene.init();
            scene.add(producer, A);
            scene.wallMs += DAY_MS;
            scene.pass(TIMEOUT_MS - 1);
            scene.failOver();
            scene.pass(TransactionShard.GRACE_MS - 1);
            granted(scene.end(producer, COMMIT, CLASSIC));
        }

        @Test
        void aChangeOfCoordinatorDoesNotStartTheTimeoutAgain() {
            scene.add(scene.init(), A);
            scene.pass(TIMEOUT_MS / 2);
            scene.failOver();
            scene.pass(TIMEOUT_MS / 2);
            assertThat(scene.describe().state()).isEqualTo(State.PREPARE_ABORT);
        }

        @Test
        void anIdExpiresOnlyWithASoundClockAndWithNoMarkerOwed() {
            TransactionalProducerIdAndEpoch producer = scene.init();
            scene.add(producer, A);
            scene.end(producer, COMMIT, CLASSIC);
            scene.pass(8 * DAY_MS);
            scene.writeMarkers();
            scene.isWallSound = false;
            scene.pass(DAY_MS);
            assertThat(scene.shard
                            .list(new TransactionListFilter(false, Set.of(), any -> true), "")
                            .found())
                    .hasSize(1);

            scene.isWallSound = true;
            scene.pass(DAY_MS);
            scene.failOver();
            assertThat(code(scene.add(producer, A))).isEqualTo(ErrorCode.UNKNOWN_TRANSACTIONAL_ID);
            assertThat(scene.shard.nextDeadlineMs()).isEqualTo(Long.MAX_VALUE);
        }

        @Test
        void openTransactionsAndProducerIdsAreFoundInOneSliceAmongManyIds() {
            for (int i = 0; i < 1_000; i++) {
                scene.log.add(new TransactionStateRecord(
                        "-" + i,
                        Optional.of(TransactionalIdImage.first(1_000_000 + i, TIMEOUT_MS)
                                .updatedAt(scene.wallMs))));
            }
            scene.failOver();
            TransactionalProducerIdAndEpoch producer = scene.init();
            scene.add(producer, A);
            TransactionListFilter open = new TransactionListFilter(true, Set.of(), any -> true);
            TransactionListFilter byProducer =
                    new TransactionListFilter(false, Set.of(producer.producerId()), any -> true);

            assertThat(List.of(scene.shard.list(open, ""), scene.shard.list(byProducer, "")))
                    .containsOnly(new TransactionListFilter.Slice(List.of(scene.describe()), Optional.empty()));
            scene.end(producer, COMMIT, CLASSIC);
            assertThat(scene.shard.list(open, "").found()).hasSize(1);
            scene.writeMarkers();
            assertThat(scene.shard.list(open, "").found()).isEmpty();
        }

        @Test
        void manyIdsCostATickNothingUntilTheyExpireAndThenGoInSteps() {
            for (int i = 0; i < 20_000; i++) {
                scene.log.add(new TransactionStateRecord(
                        "flink-" + i,
                        Optional.of(TransactionalIdImage.first(i, TIMEOUT_MS).updatedAt(scene.wallMs))));
            }
            scene.failOver();
            assertThat(scene.shard.nextDeadlineMs()).isGreaterThan(7 * DAY_MS);
            scene.pass(7 * DAY_MS);
            assertThat(scene.effects).hasSize(1_000);
            assertThat(scene.shard
                            .list(new TransactionListFilter(false, Set.of(), any -> true), "")
                            .found())
                    .isEmpty();
        }
    }

    @Nested
    class Resolving {
        @Test
        void aTransactionIsHeldWhileItIsOpenOrItsMarkerIsOwed() {
            TransactionalProducerIdAndEpoch producer = scene.init();
            scene.add(producer, A);
            assertThat(scene.resolve(producer, A, -1)).isEqualTo(new Held(ID));
            assertThat(scene.resolve(producer, B, -1)).isInstanceOf(Orphaned.class);
            scene.end(producer, COMMIT, V2);
            assertThat(scene.resolve(producer, A, -1)).isEqualTo(new Held(ID));
        }

        @Test
        void aLostCommitMarkerIsWrittenAgain() {
            TransactionalProducerIdAndEpoch producer = scene.startAt(4, 17);
            scene.add(producer, A);
            scene.end(producer, COMMIT, V2);
            TransactionDecision lost = scene.writeMarkers().getFirst().decision();
            assertThat(scene.resolve(producer, A, 3)).isEqualTo(new Orphaned(lost));
        }

        @Test
        void aTransactionThatMayHaveBeenAbortedIsNotCommitted() {
            TransactionalProducerIdAndEpoch producer = scene.init();
            for (Outcome outcome : List.of(ABORT, COMMIT)) {
                scene.add(producer, A);
                scene.end(producer, outcome, CLASSIC);
                scene.writeMarkers();
            }
            assertThat(scene.resolve(producer, A, -1))
                    .isEqualTo(new Orphaned(new TransactionDecision(producer, producer.epoch(), 0, ABORT)));
            assertThat(scene.resolve(producer, A, 1))
                    .isEqualTo(new Orphaned(new TransactionDecision(producer, producer.epoch(), 2, COMMIT)));
        }

        @Test
        void anOperatorsAbortAtOnePartitionAbortsTheWholeTransaction() {
            TransactionalProducerIdAndEpoch producer = scene.init();
            scene.add(producer, A, B);
            long abort = scene.send(new TransactionRequest.Resolve(producer, A, -1, true));
            assertThat(scene.replyTo(abort)).isNull();
            assertThat(scene.writeMarkers()).hasSize(2);
            assertThat(scene.replyTo(abort)).isEqualTo(new Held(ID));
            assertThat(code(scene.end(producer, COMMIT, CLASSIC))).isEqualTo(ErrorCode.TRANSACTION_ABORTED);
        }

        @Test
        void anOperatorAbortsByIdAndHearsWhatWasAborted() {
            TransactionalProducerIdAndEpoch producer = scene.init();
            assertThat(code(scene.ask(new TransactionRequest.Abort(ID))))
                    .isEqualTo(ErrorCode.INVALID_TRANSACTION_STATE);
            scene.add(producer, A, GROUP);
            TransactionalIdOverview open = scene.describe();
            long abort = scene.send(new TransactionRequest.Abort(ID));
            scene.writeMarkers();
            assertThat(scene.replyTo(abort)).isEqualTo(new TransactionReply.Described(open));
            assertThat(scene.describe().state()).isEqualTo(State.COMPLETE_ABORT);
        }
    }

    @Test
    void aProducerIdNamesItsShardAndIsNoOtherKindOfId() {
        long id = TransactionalProducerIds.of(9_999, 123);
        assertThat(TransactionalProducerIds.shardOf(id)).isEqualTo(9_999);
        assertThat(NamedProducerId.isNamed(id)).isFalse();
        assertThat(List.of(id, -1L, 123L, NamedProducerId.of("a"), Long.MAX_VALUE))
                .filteredOn(TransactionalProducerIds::isTransactional)
                .containsExactly(id);
    }
}

package io.lograft.broker.remote.inspect;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.concurrent.Clock;
import io.lograft.broker.remote.store.MemoryStore;
import io.lograft.broker.remote.store.ObjectStore;
import io.lograft.broker.remote.store.ThreadedAsyncObjectStore;
import io.lograft.broker.remote.store.UnconfiguredObjectStore;
import io.lograft.model.BrokerId;
import io.lograft.model.ErrorCode;
import io.lograft.proto.v1.CheckedStore;
import io.lograft.wire.GrpcErrors;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class ObjectStoreAccessCheckTest {
    private final MemoryStore shared = new MemoryStore();

    /** Checks the brokers 1 to 3. One that has no store here does not answer. */
    private static List<CheckedStore> check(ObjectStore... stores) {
        return new ObjectStoreAccessCheck(7, (broker, request) -> {
                    if (broker.value() > stores.length) {
                        return CompletableFuture.failedFuture(GrpcErrors.exception(ErrorCode.UNAVAILABLE, "refused"));
                    }
                    ThreadedAsyncObjectStore calls = new ThreadedAsyncObjectStore(
                            stores[broker.value() - 1], Runnable::run, new ThreadedAsyncObjectStore.Counts());
                    return CompletableFuture.completedFuture(
                            new ObjectStoreProbe(broker, "file:///same", calls, Clock.SYSTEM)
                                    .runStep("cluster", request));
                })
                .run(Stream.of(1, 2, 3).map(BrokerId::new).toList());
    }

    @Test
    void brokersThatShareAStorePassAndLeaveNothing() {
        assertThat(check(shared, shared, shared))
                .hasSize(3)
                .allMatch(broker -> broker.getFailure().isEmpty())
                .allMatch(broker ->
                        broker.hasWriteMs() && broker.hasReadMs() && broker.hasListMs() && broker.hasDeleteMs());
        assertThat(shared.objects).isEmpty();
    }

    @Test
    void aBrokerWithAnotherStoreAtTheSameUrlIsFound() {
        assertThat(check(shared, shared, new MemoryStore()))
                .extracting(broker -> broker.getFailure().replaceFirst(": they do not share.*", ""))
                .containsExactly(
                        "it does not see what broker 3 wrote",
                        "it does not see what broker 3 wrote",
                        "it does not see what broker 1, 2 wrote");
    }

    @Test
    void aBrokerWithoutAStoreOrAnAnswerFailsAlone() {
        assertThat(check(shared, new UnconfiguredObjectStore("no URL")))
                .extracting(CheckedStore::getFailure)
                .containsExactly("", "no URL", "broker 3 did not answer: refused");
    }

    @Test
    void theFirstFailureIsReportedAndTheObjectIsStillDeleted() {
        shared.refuses = call -> call.startsWith("get");

        assertThat(check(shared, shared, shared))
                .allMatch(broker -> broker.getFailure().startsWith("no answer to get") && broker.hasDeleteMs());
        assertThat(shared.objects).isEmpty();
    }
}

package io.lograft.broker.remote.inspect;

import io.lograft.model.Amount;
import io.lograft.model.BrokerId;
import io.lograft.proto.v1.CheckedStore;
import io.lograft.proto.v1.ProbeStorageRequest;
import io.lograft.proto.v1.ProbeStorageRequest.Step;
import io.lograft.proto.v1.ProbeStorageResponse;
import io.lograft.wire.GrpcErrors;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;

/**
 * Checks that all brokers can use the same object store. The check has three phases, each finished by all brokers
 * before the next: write a test object, list the objects, and delete the test object. So a broker whose listing lacks
 * another's object has a different store, even if their URLs match. It blocks, and an instance serves one check.
 */
public final class ObjectStoreAccessCheck {
    private final long checkId;
    private final BiFunction<BrokerId, ProbeStorageRequest, CompletableFuture<ProbeStorageResponse>> probes;
    private final Map<BrokerId, CheckedStore.Builder> results = new TreeMap<>();

    /** {@code probes} reaches a broker's {@link ObjectStoreProbe}, and fails if the broker does not answer in time. */
    public ObjectStoreAccessCheck(
            long checkId, BiFunction<BrokerId, ProbeStorageRequest, CompletableFuture<ProbeStorageResponse>> probes) {
        this.checkId = checkId;
        this.probes = probes;
    }

    public List<CheckedStore> run(List<BrokerId> brokers) {
        runStep(Step.STEP_WRITE, brokers);
        List<BrokerId> writers = brokers.stream()
                .filter(broker -> results.get(broker).hasWriteMs())
                .toList();
        runStep(Step.STEP_READ, writers).forEach((broker, response) -> compare(broker, response, writers));
        runStep(Step.STEP_DELETE, writers);
        return results.values().stream().map(CheckedStore.Builder::build).toList();
    }

    private Map<BrokerId, ProbeStorageResponse> runStep(Step step, List<BrokerId> brokers) {
        ProbeStorageRequest request = ProbeStorageRequest.newBuilder()
                .setCheckId(checkId)
                .setStep(step)
                .build();
        Map<BrokerId, CompletableFuture<ProbeStorageResponse>> requested = new TreeMap<>();
        brokers.forEach(broker ->
                requested.put(broker, probes.apply(broker, request).exceptionally(silence -> silent(broker, silence))));
        Map<BrokerId, ProbeStorageResponse> responses = new TreeMap<>();
        requested.forEach((broker, response) -> {
            responses.put(broker, response.join());
            note(broker, response.join().getStore());
        });
        return responses;
    }

    private static ProbeStorageResponse silent(BrokerId broker, Throwable silence) {
        return ProbeStorageResponse.newBuilder()
                .setStore(CheckedStore.newBuilder()
                        .setBrokerId(broker.value())
                        .setFailure("broker " + broker + " did not answer: "
                                + GrpcErrors.of(silence).message()))
                .build();
    }

    /** A broker's first failure is kept, because it causes the later ones. */
    private void note(BrokerId broker, CheckedStore step) {
        CheckedStore.Builder result = results.computeIfAbsent(broker, first -> CheckedStore.newBuilder());
        String earlier = result.getFailure();
        result.mergeFrom(step).setFailure(earlier.isEmpty() ? step.getFailure() : earlier);
    }

    private void compare(BrokerId broker, ProbeStorageResponse listing, List<BrokerId> writers) {
        List<BrokerId> unseen = writers.stream()
                .filter(writer -> !listing.getSeenBrokersList().contains(writer.value()))
                .toList();
        if (!unseen.isEmpty()) {
            String failure = unseen.contains(broker)
                    ? "a listing lacks the object that was just written"
                    : "it does not see what broker " + Amount.some(unseen)
                            + " wrote: they do not share one bucket or directory";
            note(broker, CheckedStore.newBuilder().setFailure(failure).build());
        }
    }
}

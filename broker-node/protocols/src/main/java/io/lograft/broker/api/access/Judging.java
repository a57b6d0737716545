package io.lograft.broker.api.access;

import io.lograft.access.Operation;
import io.lograft.access.Resource;
import io.lograft.broker.access.Caller;
import io.lograft.broker.access.RefusedException;
import io.lograft.broker.access.Rights;
import io.lograft.model.Failure;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;

/** The state of one call, as its method's rule uses it. Owned by: the call's events. */
final class Judging<R> {
    private final Caller caller;
    private final Consumer<R> client;
    private final Set<Resource> read = new HashSet<>();
    private Optional<String> producerName = Optional.empty();
    private Rights judgedBy;
    private volatile UnaryOperator<R> completion = UnaryOperator.identity();

    Judging(Caller caller, Consumer<R> client) {
        this.caller = caller;
        this.client = client;
    }

    Caller caller() {
        return caller;
    }

    /** Ends the call without this right. */
    void demand(Operation operation, Resource resource) {
        caller.refusal(operation, resource).ifPresent(RefusedException::raise);
    }

    /** The same for a change, whose request the audit log shows. */
    void demand(Operation operation, Resource resource, Object request) {
        caller.refusal(operation, resource, () -> RequestDetails.of(request)).ifPresent(RefusedException::raise);
    }

    /** The call goes on reading this without further requests, so it ends when the right does. */
    void reads(Resource resource) {
        if (caller.gatekeeper().isEnforcing()) {
            read.add(resource);
        }
    }

    /** Only the first request of a stream has the producer's name, so the call ends when the right to it does. */
    void writesAs(String name) {
        caller.refusalToWriteAs(name).ifPresent(RefusedException::raise);
        producerName = producerName.or(() -> Optional.of(name));
    }

    /** Answers in the service's place; a call with one answer ends by it. */
    void answer(R answer) {
        client.accept(answer);
    }

    /**
     * Judges a batch item by item, where the answer has one result for each item, in their order.
     *
     * @param refused the result of an item that the service is not to see
     * @return the other items; where none is left, the call is answered
     */
    <I, O> List<I> each(
            List<I> items,
            Function<I, Optional<O>> refused,
            Function<R, List<O>> results,
            Function<List<O>, R> answer) {
        List<Optional<O>> judged = items.stream().map(refused).toList();
        List<I> allowed = IntStream.range(0, items.size())
                .filter(at -> judged.get(at).isEmpty())
                .mapToObj(items::get)
                .toList();
        if (allowed.size() < items.size()) {
            completion = served -> {
                Iterator<O> rest = results.apply(served).iterator();
                return answer.apply(judged.stream()
                        .map(result -> result.orElseGet(rest::next))
                        .toList());
            };
            if (allowed.isEmpty()) {
                answer(answer.apply(List.of()));
            }
        }
        return allowed;
    }

    void completeBy(UnaryOperator<R> change) {
        completion = change;
    }

    /** The service's answer as the judging of its request has it changed. */
    R completed(R served) {
        return completion.apply(served);
    }

    /** Why the call may not go on. */
    Optional<Failure> lapse() {
        Rights now = caller.gatekeeper().rights();
        boolean haveRightsChanged = !now.equals(judgedBy);
        judgedBy = now;
        return caller.gatekeeper()
                .refusalOf(caller.identity())
                .or(() -> haveRightsChanged ? lostRight() : Optional.empty());
    }

    private Optional<Failure> lostRight() {
        return read.stream()
                .flatMap(resource -> caller.refusal(Operation.READ, resource).stream())
                .findFirst()
                .or(() -> producerName.flatMap(caller::refusalToWriteAs));
    }
}

package io.lograft.broker.api.queue;

import io.lograft.broker.queue.DeadLetterPosition;
import io.lograft.broker.queue.redrive.DeadLetterSourceResolver;
import io.lograft.broker.queue.redrive.RedriveActions;
import io.lograft.broker.queue.redrive.RedrivePositions;
import io.lograft.model.PartitionId;
import java.util.function.Supplier;

/** Lets a test change or delay the actions of a redrive. */
public record InterceptedRedriveActions(RedriveActions real, Interceptor interceptor) implements RedriveActions {
    /** Returns the result of an action. {@code request} is its {@code Read} or {@code Offer}, or else its name. */
    public interface Interceptor {
        Object run(Object request, Supplier<Object> action);
    }

    @Override
    public RedrivePositions positions() {
        return (RedrivePositions) interceptor.run("positions", real::positions);
    }

    @Override
    public Letters read(Read read) {
        return (Letters) interceptor.run(read, () -> real.read(read));
    }

    @Override
    public DeadLetterSourceResolver topics() {
        return (DeadLetterSourceResolver) interceptor.run("topics", real::topics);
    }

    @Override
    public Offered offer(Offer offer) {
        return (Offered) interceptor.run(offer, () -> real.offer(offer));
    }

    @Override
    public void store(PartitionId letters, DeadLetterPosition next) {
        interceptor.run("store", () -> {
            real.store(letters, next);
            return null;
        });
    }
}

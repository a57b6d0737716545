package io.lograft.broker.kafka.fetch;

import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.concurrent.EventLoopGroup;
import io.lograft.broker.kafka.connection.KafkaRequestContext;
import io.lograft.broker.kafka.connection.KafkaRequestHandler;
import io.lograft.broker.kafka.mapping.KafkaMetadataView;
import io.lograft.broker.metrics.BrokerMetrics;
import io.lograft.broker.service.read.PartitionFetchCursorFactory;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Handles Kafka's fetch request, which returns committed records. All fetches of a connection run on the same event loop,
 * which owns the connection's fetch session.
 */
public final class FetchHandler implements KafkaRequestHandler {

    /** The parts that all fetches share. */
    public record Environment(
            KafkaMetadataView cluster,
            PartitionFetchCursorFactory reader,
            FetchMemoryLimiter memory,
            BrokerMetrics metrics) {}

    private final Environment environment;
    private final EventLoopGroup loops;
    private final AtomicInteger connections = new AtomicInteger();

    public FetchHandler(Environment environment, EventLoopGroup loops) {
        this.environment = environment;
        this.loops = loops;
    }

    @Override
    public void handle(KafkaRequestContext call) {
        EventLoop loop = call.connection().fetchLoop(() -> assignLoop(call.connection()));
        loop.execute(() -> {
            try {
                new DelayedFetch(environment, call, loop).begin();
            } catch (RuntimeException failed) {
                // A bad request must not stop the loop, which other clients share.
                call.connection().fail(failed);
            }
        });
    }

    private EventLoop assignLoop(KafkaRequestContext.Connection connection) {
        EventLoop loop = loops.loopFor(connections.getAndIncrement());
        connection.ended().thenRunAsync(connection.fetchSession()::close, loop);
        return loop;
    }
}

package io.lograft.broker.host;

import io.lograft.broker.concurrent.Clock;
import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.concurrent.EventLoopGroup;
import io.lograft.broker.concurrent.ThreadSource;
import io.lograft.broker.replica.runtime.DesiredReplicaState;
import io.lograft.model.PartitionId;
import io.lograft.model.TopicPartition;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;

/** Runs replicas in one directory on a test's own threads, without the lives that a broker would keep for them. */
public final class BareHost {
    private BareHost() {}

    /** All blocking work runs on the one storage thread. */
    public static DirectoryReplicaHost.Setup setup(EventLoopGroup loops, Executor storage) {
        ThreadSource threads = new ThreadSource() {
            @Override
            public EventLoop loop(String name, Clock clock) {
                return loops.loopFor(0);
            }

            @Override
            public Executor workers(String name, int count) {
                return storage;
            }

            @Override
            public Executor helpers(String name, int count) {
                return Runnable::run;
            }
        };
        return new DirectoryReplicaHost.Setup(
                loops, threads, HostFixture.SETTINGS, DirectoryReplicaHost.PartsFactory.PLAIN);
    }

    /** Opens the replica unless it runs. */
    public static void configure(DirectoryReplicaHost host, DesiredReplicaState spec) {
        host.replica(spec.id()).orElseGet(() -> host.open(spec).join()).configure(spec);
    }

    public static void stop(DirectoryReplicaHost host, PartitionId id) {
        beginStop(host, id).join();
    }

    /** For a test that runs the loop itself. */
    public static CompletableFuture<?> beginStop(DirectoryReplicaHost host, PartitionId id) {
        return host.stop(id);
    }

    /** Stops the replica and deletes its log, for the same kind of test. */
    public static CompletableFuture<?> beginDelete(DirectoryReplicaHost host, PartitionId id, TopicPartition name) {
        return host.stop(id).thenCompose(stopped -> host.inactiveLogs().delete(name, id.topic()));
    }
}

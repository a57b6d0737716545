package io.lograft.broker.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.broker.app.disk.FileSystemLogDirectory;
import io.lograft.broker.concurrent.BlockingTaskPool;
import io.lograft.broker.concurrent.Clock;
import io.lograft.broker.concurrent.EventLoop;
import io.lograft.broker.concurrent.EventLoopGroup;
import io.lograft.broker.log.io.OpenFileCache;
import io.lograft.broker.metrics.BrokerMetrics;
import io.lograft.broker.replica.runtime.CollectedFailures;
import io.lograft.broker.replica.runtime.DiskSpaceBudget;
import io.lograft.broker.replica.runtime.DiskThreads;
import io.lograft.broker.replica.runtime.LocalReplicaRegistry;
import io.lograft.broker.replica.runtime.ReplicaControllerPort;
import io.lograft.broker.replica.runtime.ReplicaDependencies;
import io.lograft.broker.replica.runtime.TransactionCoordinatorPort;
import io.lograft.broker.replica.runtime.UnansweredProposals;
import io.lograft.broker.replica.transport.FollowerToLeaderStreams;
import io.lograft.broker.replica.transport.ReplicationServer;
import io.lograft.model.BrokerId;
import io.lograft.proto.v1.ReplicateRequest;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What an administrator is told of a real directory without replicas. */
final class LogDirectoryAdminHandlerTest {
    private static final BrokerId SELF = new BrokerId(1);
    /** So that no timer of the loop is ever due. */
    private static final Clock STOPPED = new Clock() {
        @Override
        public long nowMs() {
            return 0;
        }

        @Override
        public long wallMs() {
            return 0;
        }
    };

    @TempDir
    Path root;

    private final LinkedBlockingQueue<Throwable> broken = new LinkedBlockingQueue<>();
    private final EventLoopGroup loops = new EventLoopGroup("loop", 1, STOPPED, 100, broken::add);
    private final BlockingTaskPool storage = new BlockingTaskPool("storage", 1, broken::add);
    private LockedLogDirectories storages;

    private LogDirectoryAdminHandler admin() throws IOException {
        storages = LockedLogDirectories.open(SELF, FileSystemLogDirectory.of(List.of(root), new OpenFileCache(64)));
        EventLoop loop = loops.all().get(0);
        LocalReplicaRegistry registry = new LocalReplicaRegistry();
        DiskSpaceBudget diskBudget = new DiskSpaceBudget();
        ReplicaDependencies dependencies = withoutTransactions(
                new ReplicationServer(() -> "cluster", registry),
                new FollowerToLeaderStreams(loop, null, registry, ReplicateRequest.Hello::getDefaultInstance),
                new UnansweredProposals(reason -> {}),
                storage,
                new CollectedFailures(broken::add),
                diskBudget,
                BrokerMetrics.NONE);
        LockedLogDirectory only = storages.opened().get(0);
        DirectoryReplicaHost replicas =
                new DirectoryReplicaHost(only.directory(), BareHost.setup(loops, storage), registry, dependencies);
        LogDirectoryRegistry hosts = new LogDirectoryRegistry(loop, storages, broken::add);
        hosts.add(new LogDirectoryRegistry.Host(only, replicas, diskBudget));
        return new LogDirectoryAdminHandler(storages, hosts, null);
    }

    @AfterEach
    void stop() {
        loops.close();
        storage.close();
        storages.close();
        assertThat(broken).isEmpty();
    }

    @Test
    void aDirectoryInOrderIsOnline() throws Exception {
        assertThat(admin().directories().get(10, TimeUnit.SECONDS))
                .singleElement()
                .satisfies(directory -> {
                    assertThat(directory.path()).isEqualTo(root.toString());
                    assertThat(directory.replicaBytes()).isEmpty();
                    assertThat(directory.totalBytes()).isPositive();
                });
    }

    /** A call that came while the broker stopped got no answer, or took gRPC's own error for a fault of the server. */
    @Test
    void aDirectoryThatCannotBeAskedAnyMoreIsAFailure() throws IOException {
        LogDirectoryAdminHandler admin = admin();
        storage.close();
        assertThatThrownBy(() -> admin.directories().get(10, TimeUnit.SECONDS))
                .isInstanceOf(ExecutionException.class)
                .hasCauseInstanceOf(RejectedExecutionException.class);
    }

    /** Creates the dependencies for replicas without transactions. */
    private static ReplicaDependencies withoutTransactions(
            ReplicationServer followers,
            FollowerToLeaderStreams leaders,
            ReplicaControllerPort proposals,
            Executor flushThreads,
            ReplicaDependencies.StorageFailures failures,
            DiskSpaceBudget diskBudget,
            BrokerMetrics metrics) {
        return new ReplicaDependencies(
                followers,
                leaders,
                proposals,
                DiskThreads.sharing(flushThreads),
                failures,
                diskBudget,
                metrics,
                new TransactionCoordinatorPort());
    }
}

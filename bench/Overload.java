import com.google.protobuf.ByteString;
import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ManagedChannel;
import io.grpc.ManagedChannelBuilder;
import io.grpc.Metadata;
import io.grpc.Status;
import io.lograft.client.Lograft;
import io.lograft.client.Producer;
import io.lograft.client.ProducerRecord;
import io.lograft.client.TopicDescription;
import io.lograft.proto.v1.ProduceRequest;
import io.lograft.proto.v1.ProduceResponse;
import io.lograft.proto.v1.ProduceResult;
import io.lograft.proto.v1.ProduceServiceGrpc;
import io.lograft.record.BatchBuilder;
import io.lograft.record.BatchOptions;
import io.lograft.record.Compression;
import io.lograft.wire.WireBytes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.LongAdder;
import org.HdrHistogram.Histogram;

/**
 * The load of overload.sh: many connections send one request of 1 MiB over and over, which costs them far less than it costs the
 * brokers. Beside them a probe writes one small record after the other. Arguments: the first broker's port, topic, connections,
 * seconds. Prints a figure in each line.
 */
public final class Overload {
    private static final int BATCHES_PER_REQUEST = 8;
    private static final int UNANSWERED_BATCHES_MAX = 64;
    private static final ByteString BATCH = batch();
    private static final Executor AFTER_REFUSAL = CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS);
    private static final long PROBE_PAUSE_MS = 50;
    private static final long CALM_MS = 100;

    private final int firstPort;
    private final String topic;
    private final LongAdder acknowledged = new LongAdder();
    private final LongAdder refused = new LongAdder();
    private final LongAdder broken = new LongAdder();
    private final List<Flood> floods = new ArrayList<>();

    private Overload(int firstPort, String topic) {
        this.firstPort = firstPort;
        this.topic = topic;
    }

    public static void main(String[] arguments) throws InterruptedException {
        new Overload(Integer.parseInt(arguments[0]), arguments[1])
                .run(Integer.parseInt(arguments[2]), Integer.parseInt(arguments[3]));
    }

    private static ByteString batch() {
        BatchBuilder builder = new BatchBuilder(128 << 10);
        boolean hasRoom = true;
        while (hasRoom) {
            hasRoom = builder.append(System.currentTimeMillis(), null, new byte[1024]);
        }
        return ByteString.copyFrom(builder.build(BatchOptions.plain(Compression.NONE)));
    }

    private void run(int connections, int seconds) throws InterruptedException {
        try (Lograft cluster = Lograft.connect("127.0.0.1:" + firstPort)) {
            Producer probe = cluster.producer();
            probeMs(probe);
            TopicDescription described = cluster.admin().describeTopic(topic);
            for (int i = 0; i < connections; i++) {
                floods.add(new Flood(described, i % described.partitions().size()));
            }
            long startMs = nowMs();
            floods.forEach(Flood::start);
            Histogram latencies = new Histogram(2);
            while (nowMs() - startMs < seconds * 1_000L) {
                latencies.recordValue(probeMs(probe));
                Thread.sleep(PROBE_PAUSE_MS);
            }
            long overMs = nowMs();
            print("MB/s acknowledged", acknowledged.sum() * BATCH.size() / 1_000 / (overMs - startMs));
            print("batches refused", refused.sum());
            print("streams broken", broken.sum());
            print("probe's p50 ms", latencies.getValueAtPercentile(50));
            print("probe's max ms", latencies.getMaxValue());
            floods.forEach(Flood::cancel);
            while (probeMs(probe) > CALM_MS || !isInSync(cluster)) {
                Thread.sleep(PROBE_PAUSE_MS);
            }
            print("ms until in sync and quick again", nowMs() - overMs);
        }
    }

    /** Writes to one partition, with 8 MiB unanswered. The place of a refused batch is used again after a second. */
    private final class Flood extends ClientCall.Listener<ProduceResponse> {
        private final ManagedChannel channel;
        private final ClientCall<ProduceRequest, ProduceResponse> call;
        private final ProduceRequest request;
        private int unanswered;
        private boolean isCancelled;

        Flood(TopicDescription described, int partition) {
            int port = firstPort + 10 * (described.partitions().get(partition).leader() - 1);
            channel = ManagedChannelBuilder.forAddress("127.0.0.1", port)
                    .usePlaintext()
                    .directExecutor()
                    .disableRetry()
                    .build();
            call = channel.newCall(ProduceServiceGrpc.getProduceMethod(), CallOptions.DEFAULT);
            ProduceRequest.Builder batches = ProduceRequest.newBuilder();
            for (int i = 0; i < BATCHES_PER_REQUEST; i++) {
                batches.addBatchesBuilder()
                        .setTopicId(WireBytes.topicId(described.id()))
                        .setPartition(partition)
                        .setCurrentLeaderEpoch(-1)
                        .setRecords(BATCH);
            }
            request = batches.build();
        }

        synchronized void start() {
            call.start(this, new Metadata());
            call.request(Integer.MAX_VALUE);
        }

        synchronized void cancel() {
            isCancelled = true;
            channel.shutdownNow();
        }

        @Override
        public void onReady() {
            answered(0);
        }

        @Override
        public void onMessage(ProduceResponse response) {
            int failures = (int) response.getResultsList().stream().filter(ProduceResult::hasFailure).count();
            acknowledged.add(response.getResultsCount() - failures);
            refused.add(failures);
            answered(response.getResultsCount() - failures);
            if (failures > 0) {
                AFTER_REFUSAL.execute(() -> answered(failures));
            }
        }

        private synchronized void answered(int batches) {
            unanswered -= batches;
            while (!isCancelled && call.isReady() && unanswered + BATCHES_PER_REQUEST <= UNANSWERED_BATCHES_MAX) {
                unanswered += BATCHES_PER_REQUEST;
                call.sendMessage(request);
            }
        }

        @Override
        public void onClose(Status status, Metadata trailers) {
            broken.increment();
        }
    }

    private long probeMs(Producer probe) {
        long sentMs = nowMs();
        probe.send(ProducerRecord.of(topic, null, new byte[100])).join();
        return nowMs() - sentMs;
    }

    private boolean isInSync(Lograft cluster) {
        return cluster.admin().describeTopic(topic).partitions().stream()
                .allMatch(partition -> partition.isr().size() == partition.replicas().size());
    }

    private static long nowMs() {
        return Duration.ofNanos(System.nanoTime()).toMillis();
    }

    private static void print(String figure, long value) {
        System.out.println(figure + "\t" + value);
    }
}

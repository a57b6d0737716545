import io.nats.client.Connection;
import io.nats.client.ConsumeOptions;
import io.nats.client.JetStream;
import io.nats.client.JetStreamApiException;
import io.nats.client.JetStreamManagement;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nats.client.api.OrderedConsumerConfiguration;
import io.nats.client.api.StorageType;
import io.nats.client.api.StreamConfiguration;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/**
 * The load tool for NATS JetStream. A topic is one stream for each partition, and each stream is used at the server that leads it.
 *
 * <p>Arguments: the servers with commas between them, the topic, the number of streams, and one of:
 *
 * <pre>
 * create REPLICAS
 * delete
 * write ARGUMENT…   those of {@link PacedWrites}
 * read RECORDS      prints the records and the records a second
 * </pre>
 */
final class NatsLoad {
    private static final int IN_FLIGHT_MAX = 4_000;
    private static final int PULL_RECORDS = 2_000;
    /** With the default of 30 s, a consumer whose first pull gets no answer rests for longer than a whole test takes. */
    private static final long PULL_MS = 4_000;

    private static final int CREATE_ATTEMPTS = 15;
    private static final Duration PATIENCE = Duration.ofMinutes(2);

    private final Map<String, Connection> servers = new HashMap<>();
    private JetStreamManagement management;
    private List<String> streams;

    void main(String[] arguments) throws Exception {
        streams = IntStream.range(0, Integer.parseInt(arguments[2]))
                .mapToObj(number -> arguments[1] + "-" + number)
                .toList();
        try {
            connect(arguments[0].split(","));
            switch (arguments[3]) {
                case "create" -> create(Integer.parseInt(arguments[4]));
                case "delete" -> delete();
                case "write" -> write(PacedWrites.parse(arguments, 4));
                case "read" -> read(Integer.parseInt(arguments[4]));
                default -> throw new IllegalArgumentException("unknown action " + arguments[3]);
            }
        } finally {
            for (Connection server : servers.values()) {
                server.close();
            }
        }
    }

    private void connect(String[] addresses) throws Exception {
        for (String address : addresses) {
            Connection server = Nats.connect(Options.builder()
                    .server("nats://" + address)
                    .connectionTimeout(PATIENCE)
                    // How long an acknowledgement may take.
                    .requestCleanupInterval(PATIENCE)
                    // Lets the client write many records to the socket at once.
                    .dontForceFlushOnRequest()
                    .build());
            servers.put(server.getServerInfo().getServerName(), server);
            management = server.jetStreamManagement();
        }
    }

    private void create(int replicas) throws Exception {
        for (String stream : streams) {
            add(StreamConfiguration.builder()
                    .name(stream)
                    .subjects(stream)
                    .storageType(StorageType.File)
                    .replicas(replicas)
                    .build());
        }
    }

    /** A new cluster refuses streams until its leader has heard from all servers. */
    private void add(StreamConfiguration stream) throws Exception {
        for (int attempt = 1; ; attempt++) {
            try {
                management.addStream(stream);
                return;
            } catch (IOException | JetStreamApiException refused) {
                if (attempt == CREATE_ATTEMPTS) {
                    throw refused;
                }
                TimeUnit.SECONDS.sleep(1);
            }
        }
    }

    private void delete() throws Exception {
        for (String stream : streams) {
            management.deleteStream(stream);
        }
    }

    private void write(PacedWrites writes) throws Exception {
        List<JetStream> leaders = new ArrayList<>();
        for (String stream : streams) {
            leaders.add(leaderOf(stream).jetStream());
        }
        PacedWrites.Writer writer = (number, value, done) -> {
            int stream = number % streams.size();
            leaders.get(stream).publishAsync(streams.get(stream), value).whenComplete((ack, failure) -> done.accept(failure));
        };
        writes.run(writer, IN_FLIGHT_MAX);
    }

    /** Ordered consumers send no acknowledgements, like a reader of a log. */
    private void read(int count) throws Exception {
        CountDownLatch missing = new CountDownLatch(count);
        List<Connection> leaders = new ArrayList<>();
        for (String stream : streams) {
            leaders.add(leaderOf(stream));
        }
        ConsumeOptions pulls = ConsumeOptions.builder().batchSize(PULL_RECORDS).expiresIn(PULL_MS).build();
        long startNs = System.nanoTime();
        for (int i = 0; i < streams.size(); i++) {
            leaders.get(i)
                    .getStreamContext(streams.get(i))
                    .createOrderedConsumer(new OrderedConsumerConfiguration())
                    .consume(pulls, record -> missing.countDown());
        }
        missing.await(PATIENCE.toSeconds(), TimeUnit.SECONDS);
        long records = count - missing.getCount();
        System.out.printf(Locale.ROOT, "%d %.1f%n", records, records * 1e9 / (System.nanoTime() - startNs));
    }

    private Connection leaderOf(String stream) throws Exception {
        return servers.get(management.getStreamInfo(stream).getClusterInfo().getLeader());
    }
}

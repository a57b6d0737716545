package io.lograft.broker.budget;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.budget.MemoryBudgetCategory.Kind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * With {@code -Xmx256m} and the serial collector, the JVM reports 247 MiB. Rewrite the manual's tables with {@code
 * -Dlograft.rewrite=true}.
 */
final class MemoryPlanTest {
    private static final Path PAGE = Path.of("../../docs/reference/memory.md");
    private static final Path SIZING_PAGE = Path.of("../../docs/book/sizing.md");
    private static final Set<MemoryBudgetCategory> ALL_FEATURES = MemoryPlan.allFeatures();
    private static final List<MemoryPlan> DOCUMENTED =
            List.of(MemoryPlan.ofHeap(1L << 30), MemoryPlan.ofHeap(8L << 30));

    @Test
    void thePartsFitEverySupportedHeap() {
        LongStream.iterate(247, mib -> mib <= 1 << 20, mib -> mib + 1 + mib / 100)
                .forEach(mib -> {
                    MemoryPlan plan = MemoryPlan.ofHeap(mib << 20);
                    assertThat(plan.ownBytes() + total(plan, Kind.FEATURE) + plan.sharedBytes(ALL_FEATURES))
                            .as("the heap, of %d MiB", mib)
                            .isLessThanOrEqualTo(plan.heapBytes());
                    assertThat(total(plan, Kind.BUFFERS))
                            .as("the buffers, with %d MiB", mib)
                            .isLessThan(plan.heapBytes());
                });
    }

    @ParameterizedTest
    @ValueSource(longs = {247, 256, 512, 8_192})
    void oneUserHasRoomForTheLargestRequestAndBatch(long mib) {
        BrokerResourcePools budgets = BrokerResourcePools.ofHeap(mib << 20);
        assertThat(budgets.largeRequests().shareMax()).isGreaterThan(16 << 20);
        assertThat(budgets.responses().shareMax()).isGreaterThan(64 << 20);
        assertThat(budgets.queuedRequests().lease(new Tenant("user")).hasRoom(26 << 20))
                .isTrue();
        assertThat(budgets.reading().lease(new Tenant("user")).hasRoom(66 << 20))
                .isTrue();
    }

    @Test
    void theCleanersMapFollowsTheHeapUnlessItIsSet() {
        MemoryBudgetCategory map = MemoryBudgetCategory.COMPACTION;
        assertThat(MemoryPlan.ofHeap(495 << 20).bytes(map)).isGreaterThanOrEqualTo(32 << 20);
        MemoryPlan large = MemoryPlan.ofHeap(8L << 30);
        assertThat(large.bytes(map)).isGreaterThan(512 << 20);

        MemoryPlan set = large.withSetting(map, Optional.of(1L << 20));

        assertThat(set.bytes(map)).isEqualTo(1 << 20);
        assertThat(set.sharedBytes(ALL_FEATURES) - large.sharedBytes(ALL_FEATURES))
                .isEqualTo(large.bytes(map) - (1 << 20));
    }

    @Test
    void aSettingAsLargeAsTheHeapDoesNotFitButLeavesRoomForClients() {
        MemoryPlan plan =
                MemoryPlan.ofHeap(1 << 30).withSetting(MemoryBudgetCategory.COMPACTION, Optional.of(1L << 30));

        assertThat(plan.fits(ALL_FEATURES)).isFalse();
        assertThat(plan.fits(Set.of(MemoryBudgetCategory.QUEUES))).isTrue();
        assertThat(plan.sharedBytes(ALL_FEATURES)).isGreaterThan(400 << 20);
    }

    @Test
    void theManualsTablesFollowFromThePlan() throws IOException {
        String page = Files.readString(PAGE);
        String expected = withTable(
                page,
                "part of the heap",
                row("the broker's own part", MemoryPlan::ownBytes)
                        + rows(Kind.FEATURE)
                        + row("state and requests, if all features are in use", plan -> plan.sharedBytes(ALL_FEATURES))
                        + row(
                                "**sum**",
                                plan -> plan.ownBytes() + total(plan, Kind.FEATURE) + plan.sharedBytes(ALL_FEATURES)));
        expected = withTable(
                expected,
                "state",
                rows(Kind.STATE)
                        + row(
                                "**all state, with compaction as the only feature**",
                                plan -> stateBytes(plan, Set.of(MemoryBudgetCategory.COMPACTION)))
                        + row("**all state, with all features**", plan -> stateBytes(plan, ALL_FEATURES)));
        expected = withTable(
                expected,
                "requests",
                rows(Kind.REQUESTS) + row("**what state always leaves to requests**", MemoryPlan::requestBytesMin));
        expected =
                withTable(expected, "buffers", rows(Kind.BUFFERS) + row("**sum**", plan -> total(plan, Kind.BUFFERS)));

        assertPageIs(PAGE, expected);
    }

    @Test
    void theManualsFiveTotalsFollowFromThePlan() throws IOException {
        String totals = row("the broker's own part: metadata, replicas, segments", MemoryPlan::ownBytes)
                + row(
                        "features: compaction, queues, mirrors, schemas, tiered storage",
                        plan -> total(plan, Kind.FEATURE))
                + row("state, at most: connections, producers, groups", plan -> stateBytes(plan, ALL_FEATURES))
                + row("requests, at least", MemoryPlan::requestBytesMin)
                + row("buffers for the network and the disks, outside the heap", plan -> total(plan, Kind.BUFFERS));

        assertPageIs(SIZING_PAGE, withTable(Files.readString(SIZING_PAGE), "total", totals));
    }

    private static void assertPageIs(Path page, String expected) throws IOException {
        if (Boolean.getBoolean("lograft.rewrite")) {
            Files.writeString(page, expected);
        }
        assertThat(Files.readString(page))
                .as("rewrite it with -Dlograft.rewrite=true")
                .isEqualTo(expected);
    }

    private static long stateBytes(MemoryPlan plan, Set<MemoryBudgetCategory> features) {
        HeapBudget heap = new HeapBudget(plan);
        heap.tick(features);
        return heap.stateBytesMax();
    }

    private static long total(MemoryPlan plan, Kind kind) {
        return MemoryPlan.categories(kind).stream().mapToLong(plan::bytes).sum();
    }

    private static String withTable(String page, String title, String rows) {
        int start = page.indexOf("| " + title + " |");
        assertThat(start).as("the table of %s", title).isNotNegative();
        return page.substring(0, start) + "| " + title + " | 1 GiB | 8 GiB |\n" + "|---|--:|--:|\n" + rows
                + page.substring(page.indexOf("\n\n", start) + 1);
    }

    private static String rows(Kind kind) {
        return MemoryPlan.categories(kind).stream()
                .map(category -> category == MemoryBudgetCategory.REMOTE_MANIFESTS
                        ? "| " + description(category) + " |" + " no limit |".repeat(DOCUMENTED.size()) + "\n"
                        : row(description(category), plan -> plan.bytes(category)))
                .collect(Collectors.joining());
    }

    private static String row(String name, ToLongFunction<MemoryPlan> bytes) {
        return DOCUMENTED.stream()
                .map(plan -> String.format(Locale.ROOT, "%,.0f", bytes.applyAsLong(plan) / (double) (1 << 20)))
                .collect(Collectors.joining(" | ", "| " + name + " | ", " |\n"));
    }

    private static String description(MemoryBudgetCategory category) {
        return switch (category) {
            case COMPACTION -> "compaction: the map of keys (`log.cleaner.dedupe.buffer.size`)";
            case QUEUES -> "queues: open records and cached batches";
            case MIRRORS -> "mirrors: fetched records";
            case PARSED_SCHEMAS -> "schema validation: parsed schemas";
            case REMOTE_UPLOADS -> "tiered storage: uploads";
            case REMOTE_CACHE -> "tiered storage: what readers download (`remote.storage.cache.bytes`)";
            case REMOTE_INDEXES -> "tiered storage: manifests, pages and indexes for readers";
            case GROUPS -> "groups (`max.group.state.bytes`)";
            case PRODUCERS -> "producers (`max.producer.states`)";
            case TRANSACTIONAL_IDS -> "transactional ids";
            case CONNECTIONS -> "connections (`max.connections`)";
            case PUBLISH_STREAMS -> "publishers of the simple API (`publish-streams`)";
            case SUBSCRIBE_STREAMS -> "subscribers and workers of the simple API (`subscribe-streams`)";
            case REMOTE_MANIFESTS -> "manifests of the tiered partitions that the broker leads";
            case READING -> "batches that the simple API and the console read (`read-memory`)";
            case QUEUED_REQUESTS -> "gRPC requests that wait for their answer (`queued-requests`)";
            case OPEN_CALLS -> "open gRPC calls (`open-calls`)";
            case KAFKA_REQUESTS -> "Kafka requests, until their response";
            case PRODUCE_APPENDED -> "batches of produce streams that are being replicated";
            case PRODUCE_WAITING -> "batches of produce streams that wait for their turn";
            case LOG_TAILS -> "the cache of each log's newest batches";
            case DISK_READS -> "disk reads for consumers, divided among the log directories";
            case REST_BODIES -> "large bodies at the `rest://` listener";
            case REGISTRY_BODIES -> "large bodies at the schema registry";
            case HTTP_RESPONSES -> "unread responses of the console and the metrics (`http-responses`)";
            case RESPONSES -> "unread gRPC responses (`response-memory`)";
            case ORDINARY_REQUESTS -> "gRPC requests that the broker has not read yet (`request-memory`)";
            case LARGE_REQUESTS -> "such requests above 2 MiB (`request-memory`)";
            case GROWN_WINDOWS -> "larger windows for streams on long links";
            case LARGE_FRAMES -> "large HTTP/2 frames";
            case KAFKA_FETCHES -> "unread records of Kafka fetches";
            case READ_CACHE -> "the read cache";
            case WRITE_BUFFERS -> "the write buffers of busy partitions (`log.write.buffer.bytes`)";
            case FETCHES_OF_BROKERS -> "records that brokers fetch for their clients";
            case RELAYED_RESPONSES -> "relayed streams (`relayed-responses`)";
            case UNVERIFIED_BROKERS -> "brokers without certificates (`unverified-brokers`)";
        };
    }
}

package io.lograft.it.applications;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.client.Consumer;
import io.lograft.client.Lograft;
import io.lograft.client.NewTopic;
import io.lograft.client.Producer;
import io.lograft.client.ProducerRecord;
import io.lograft.client.queue.NewQueue;
import io.lograft.client.queue.QueueKeys;
import io.lograft.it.fixtures.Eventually;
import io.lograft.model.Isolation;
import io.lograft.model.TopicPartition;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * One application under test, with its own topics, its processes, and the ledger of its jobs. Its topic, its group or
 * queue and its folder have the same name. Owned by: the thread of its story.
 */
final class Application implements AutoCloseable {
    static final Duration WAIT = Duration.ofMinutes(2);
    private static final int PARTITIONS = 4;
    private static final Duration LEASE = Duration.ofSeconds(30);

    final Client client;
    final Role role;
    private final String name;
    private final Lograft cluster;
    private final Programs programs;
    private final Path folder;
    private final Map<String, String> environment = new HashMap<>();
    private final List<Instance> instances = new ArrayList<>();
    private final List<Job> jobs = new ArrayList<>();

    private int nextId;
    private boolean mayEnd;

    Application(Client client, Role role, String name, Lograft cluster, Programs programs, Path root)
            throws IOException {
        this.client = client;
        this.role = role;
        this.name = name;
        this.cluster = cluster;
        this.programs = programs;
        this.mayEnd = !client.isWhole();
        this.folder = Files.createDirectory(root.resolve(name));
        environment.put("TIME_FACTOR", Integer.toString(ScaledTime.FACTOR));
        environment.put("POLL_INTERVAL_FACTOR", Integer.toString(ScaledTime.FACTOR));
        environment.put("LIVENESS_MS_MIN", Long.toString(ScaledTime.LIVENESS_MIN.toMillis()));
        cluster.admin().createTopic(NewTopic.of(name).withPartitions(PARTITIONS));
        cluster.admin()
                .createTopic(NewTopic.of(name + "-out").withPartitions(1).withConfig("max.message.bytes", "800000"));
        if (role == Role.QUEUE) {
            String leaseMs = Long.toString(ScaledTime.ofLiveness(LEASE).toMillis());
            cluster.queues().create(NewQueue.of(name, name).withSetting(QueueKeys.LEASE, leaseMs));
        }
    }

    String name() {
        return name;
    }

    void connectTo(String address) {
        environment.put("LOGRAFT_BOOTSTRAP", address);
    }

    void signInWith(Path securityDirectory) {
        environment.put("LOGRAFT_SECURITY", securityDirectory.toString());
    }

    /** Leaves the poll interval at its default, which is longer than any wait of the suite. */
    void keepPollInterval() {
        environment.put("POLL_INTERVAL_FACTOR", "1");
    }

    /** Makes a new group begin at the end of its topic. */
    void readFromNowOn() {
        environment.put("FROM_NOW_ON", "true");
    }

    /** Starts a process again if it ends, as an orchestrator would. */
    void restartAfterEachEnd() {
        mayEnd = true;
    }

    // ---- what happens

    /** Writes jobs to the partitions in turn. */
    void write(int count, int workMs, int resultCount) {
        write(IntStream.range(0, count)
                .mapToObj(each -> new Job(nextId++, workMs, resultCount, Job.Fault.NONE))
                .toList());
    }

    /** Writes jobs with a result each. One in the middle has the fault, and is returned. */
    Job writeAround(Job.Fault fault, int count) {
        List<Job> written = IntStream.range(0, count)
                .mapToObj(each -> new Job(nextId++, 0, 1, each == count / 2 ? fault : Job.Fault.NONE))
                .toList();
        write(written);
        return written.get(count / 2);
    }

    private void write(List<Job> more) {
        jobs.addAll(more);
        try (Producer producer = cluster.producer()) {
            more.stream()
                    .map(job ->
                            producer.send(ProducerRecord.of(name, job.value()).withPartition(job.id() % PARTITIONS)))
                    .toList()
                    .forEach(sent -> sent.join());
        }
    }

    /** Writes jobs and deletes them, as retention would. The ledger does not expect them. */
    void writeAndDelete(int count) {
        write(count, 0, 0);
        jobs.subList(jobs.size() - count, jobs.size()).clear();
        cluster.admin().deleteRecords(cluster.admin().endOffsets(partitions()));
    }

    /** Writes jobs until one of each partition is done. The ledger does not expect those that the group has begun after. */
    void awaitReadingOfEachPartition() {
        await("each partition is read", () -> {
            write(PARTITIONS, 0, 0);
            return done().stream().map(id -> id % PARTITIONS).distinct().count() == PARTITIONS;
        });
        Map<Integer, Integer> firsts =
                done().stream().collect(Collectors.toMap(id -> id % PARTITIONS, id -> id, Math::min));
        jobs.removeIf(job -> job.id() < firsts.get(job.id() % PARTITIONS));
    }

    private List<TopicPartition> partitions() {
        return IntStream.range(0, PARTITIONS)
                .mapToObj(number -> new TopicPartition(name, number))
                .toList();
    }

    Instance start() throws IOException {
        String id = name + "-" + instances.size();
        ProcessBuilder builder =
                new ProcessBuilder(programs.command(client, role, name, id)).directory(folder.toFile());
        builder.environment().remove("LOGRAFT_SECURITY");
        builder.environment().putAll(environment);
        instances.add(new Instance(builder, folder.resolve(id + ".out"), folder.resolve(id + ".log")));
        return instances.getLast();
    }

    /** Lets the handler that hangs continue. */
    void release() throws IOException {
        Files.createFile(folder.resolve("released"));
    }

    // ---- waiting

    /** Waits for a condition. Meanwhile a whole client must not end, and a generated one is started again. */
    void await(String what, Callable<Boolean> condition) {
        Eventually.holds(WAIT, () -> what + "; " + this, () -> {
            for (Instance instance : instances) {
                if (instance.hasCrashed()) {
                    assertThat(mayEnd).as(() -> "a process has ended; " + this).isTrue();
                    instance.start();
                }
            }
            return condition.call();
        });
    }

    void awaitBegun(Job job) {
        await("job " + job.id() + " begins", () -> Files.exists(folder.resolve("fault-" + job.id())));
    }

    Duration timeSinceBegun(Job job) throws IOException {
        Instant begun =
                Files.getLastModifiedTime(folder.resolve("fault-" + job.id())).toInstant();
        return Duration.between(begun, Instant.now());
    }

    /** Waits until the work goes on: all jobs but these are done. */
    void awaitDoneExcept(Job... excepted) {
        await("the work goes on", () -> Set.of(excepted).containsAll(undone()));
    }

    /** Waits until all jobs are done, and committed or acknowledged. */
    void awaitFinished() {
        awaitDoneExcept();
        await("all records are committed", this::isCommitted);
    }

    /** A group's lag would leave out the partitions in which it has not committed yet. */
    private boolean isCommitted() {
        if (role == Role.QUEUE) {
            return cluster.queues().describe(name).lag() == 0;
        }
        Map<TopicPartition, Long> ends = new HashMap<>(cluster.admin().endOffsets(partitions()));
        ends.values().removeIf(end -> end == 0);
        try (Consumer outsider = cluster.consumer(name)) {
            outsider.committed(ends.keySet())
                    .forEach((partition, committed) -> ends.remove(partition, committed.offset()));
        }
        return ends.isEmpty();
    }

    // ---- the ledger

    List<Integer> done() {
        return instances.stream().flatMap(each -> each.printed("done").stream()).toList();
    }

    private List<Job> undone() {
        Set<Integer> done = Set.copyOf(done());
        return jobs.stream().filter(job -> !done.contains(job.id())).toList();
    }

    /**
     * Waits for the end of the work, and checks that no job was skipped, that at most so many were repeated, and that
     * all results are written: exactly once by a stage, and otherwise at least once.
     */
    void assertLedger(int repeatsMax) {
        awaitFinished();
        assertThat(done().size() - jobs.size()).as(() -> "the repeats; " + this).isBetween(0, repeatsMax);
        List<String> expected =
                jobs.stream().flatMap(job -> job.results().stream()).sorted().toList();
        List<String> written = results();
        assertThat((role == Role.STAGE ? written.stream() : written.stream().distinct())
                        .sorted()
                        .toList())
                .as("the results")
                .isEqualTo(expected);
    }

    private List<String> results() {
        TopicPartition out = new TopicPartition(name + "-out", 0);
        long end =
                cluster.admin().endOffsets(List.of(out), Isolation.UNCOMMITTED).get(out);
        List<String> results = new ArrayList<>();
        try (Consumer reader = cluster.consumer()) {
            reader.assign(out);
            await("the results can be read", () -> {
                reader.poll(Duration.ofMillis(100)).forEach(record -> results.add(record.valueText()));
                return reader.position(out) >= end;
            });
        }
        results.removeIf(Job.INTERRUPTED::equals);
        return results;
    }

    String log() {
        return instances.stream().map(Instance::log).collect(Collectors.joining());
    }

    @Override
    public String toString() {
        return undone().size() + " of " + jobs.size() + " jobs are not done after " + done().size()
                + " calls; the log: " + log();
    }

    @Override
    public void close() {
        instances.forEach(Instance::kill);
    }
}

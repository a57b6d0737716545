package io.lograft.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.text.JsonTrees;
import io.lograft.cli.queue.CannedQueue;
import io.lograft.cli.transaction.FakeTransactionalIds;
import io.lograft.client.Lograft;
import io.lograft.client.Producer;
import io.lograft.client.ProducerRecord;
import io.lograft.client.fake.FakeCluster;
import io.lograft.client.fake.FakeGroupAdmin;
import io.lograft.client.fake.FakeReplicas;
import io.lograft.model.TopicPartition;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import picocli.CommandLine;

/**
 * Every command there is, with the surroundings that cron, services, containers, pipes and full disks give it: its exit
 * status is right, a failure names its cause in one line, and what it did is not lost. A new command needs a row here.
 */
@Timeout(60)
class EveryCommandTest {
    private static final String INPUT = "größe:→\n";

    /** The clusters that the fakes make. */
    enum Cluster {
        TOPICS,
        REPLICAS,
        GROUPS,
        QUEUES,
        TRANSACTIONS
    }

    /**
     * A command line and what it prints where nothing is wrong.
     *
     * @param text stands in the standard output, for a failure in the standard error
     * @param status exit status
     */
    record Row(Cluster cluster, String line, String text, int status) {
        Row(Cluster cluster, String line, String text) {
            this(cluster, line, text, 0);
        }

        @Override
        public String toString() {
            return line;
        }
    }

    /** {@code DIR} is a directory, {@code PORT} one at which somebody listens. */
    static Stream<Row> rows() {
        return Stream.of(
                new Row(
                        Cluster.TOPICS,
                        "topic create neu→ -p 2",
                        "created topic neu→ with 2 partitions of 1 replica\n"),
                new Row(Cluster.TOPICS, "topic list", "größe"),
                new Row(Cluster.TOPICS, "topic describe größe", "topic größe, id "),
                new Row(Cluster.TOPICS, "topic alter größe -c retention.ms=7d", "changed topic größe\n"),
                new Row(Cluster.TOPICS, "topic add-partitions größe --to 3", "topic größe has 3 partitions\n"),
                new Row(Cluster.TOPICS, "topic violations", "größe  topic.policy.replicas.min "),
                new Row(Cluster.TOPICS, "topic delete größe", "deleted topic größe\n"),
                new Row(
                        Cluster.TOPICS,
                        "topic delete-records größe --partition 0 --before 1",
                        "größe-0 starts at offset 1\n"),
                new Row(Cluster.TOPICS, "topic elect-leader größe", "held"),
                new Row(Cluster.TOPICS, "produce größe --key-separator : --header ö=→ -o json", "\"acknowledged\":1"),
                new Row(Cluster.TOPICS, "consume größe --from-beginning --until-end --format %k→%v", "ä→ö\n"),
                new Row(Cluster.TOPICS, "consume größe --group 客户 --from-beginning --until-end", "ö\n"),
                new Row(Cluster.TOPICS, "cluster describe", "cluster test-cluster"),
                new Row(Cluster.TOPICS, "cluster health", "healthy: 1 broker, "),
                new Row(Cluster.TOPICS, "metadata status", "leader 1, term 7"),
                new Row(Cluster.TOPICS, "metadata transfer-leader 2", "the controller is broker 2\n"),
                new Row(Cluster.TOPICS, "metadata add-voter 4", "broker 4 is a voter\n"),
                new Row(Cluster.TOPICS, "metadata replace-voter 1", "voter 1 works; nothing was changed\n"),
                new Row(Cluster.TOPICS, "metadata remove-voter 2", "broker 2 is no longer a voter\n"),
                new Row(Cluster.TOPICS, "metadata upgrade", "the metadata version is 3\n"),
                new Row(Cluster.TOPICS, "metadata save DIR/größe", "größe, 5 bytes\n"),
                new Row(Cluster.TOPICS, "metadata restore --help", "Usage: lograft metadata restore"),
                new Row(Cluster.TOPICS, "metadata recover --help", "Usage: lograft metadata recover"),
                new Row(
                        Cluster.TOPICS,
                        "cluster restore-files DIR --earlier-restores 0",
                        "not a broker's log directory",
                        1),
                new Row(Cluster.TOPICS, "metadata resume", "0 leaders were elected\n"),
                new Row(Cluster.TOPICS, "metadata resume-deletions", "deletions were not paused\n"),
                new Row(Cluster.TOPICS, "cluster events", "1970-01-01T00:00:00Z  group ö\\n\n"),
                new Row(
                        Cluster.GROUPS,
                        "cluster top --once --rows 1",
                        "4.0       0.0         0.0  no         jörg  größe\\n"),
                new Row(Cluster.TOPICS, "client list --user jörg", "10.0.0.7:40000"),
                new Row(Cluster.GROUPS, "debug bundle DIR/größe.zip", "with 1 broker (1)\n"),
                new Row(Cluster.REPLICAS, "cluster rebalance --dry-run", "LEADERS"),
                new Row(Cluster.TOPICS, "broker config", "log.dirs  /plätze  --set\n"),
                new Row(Cluster.TOPICS, "broker list", "live"),
                new Row(Cluster.TOPICS, "security init --help", "Usage: lograft security init"),
                new Row(Cluster.TOPICS, "security add-broker 4@größe", "is not ID@HOST", 2),
                new Row(Cluster.TOPICS, "security renew --dir DIR", "there is no DIR/ca.key", 1),
                new Row(Cluster.TOPICS, "security status", "open"),
                new Row(Cluster.TOPICS, "security user add jörg --password-file DIR/lög", "added: jörg"),
                new Row(Cluster.TOPICS, "security user remove jörg", "removed: role viewer of User:jörg"),
                new Row(Cluster.TOPICS, "security user remove jürg", "run: lograft security block", 1),
                new Row(Cluster.TOPICS, "security user import DIR/lög", "was read as a JAAS file", 1),
                new Row(Cluster.TOPICS, "security user list", "jörg"),
                new Row(
                        Cluster.TOPICS,
                        "security grant jörg write größe* --deny",
                        "added: deny User:jörg to write topic:größe*"),
                new Row(Cluster.TOPICS, "security revoke jörg read topic:größe", "removed: allow User:jörg to read"),
                new Row(Cluster.TOPICS, "security revoke jörg write topic:größe", "nothing was changed", 1),
                new Row(Cluster.TOPICS, "security grant user:jörg read topic:x --deny", "would have no effect", 1),
                new Row(Cluster.TOPICS, "security rules jörg", "topic:größe"),
                new Row(Cluster.TOPICS, "security explain jörg read größe", "denied: no rule about topic:größe"),
                new Row(Cluster.TOPICS, "security role add admin jörg", "added: role admin of User:jörg"),
                new Row(Cluster.TOPICS, "security role remove viewer jörg", "removed: role viewer"),
                new Row(Cluster.TOPICS, "security block jörg", "added: block of User:jörg"),
                new Row(Cluster.TOPICS, "security unblock jörg", "removed: block of User:jörg"),
                new Row(
                        Cluster.TOPICS,
                        "security quota set --user * consumer_byte_rate=1e6",
                        "consumer_byte_rate=1000000 of user <default>"),
                new Row(
                        Cluster.TOPICS,
                        "security quota remove --user jörg producer_byte_rate",
                        "removed: quota producer_byte_rate of user jörg"),
                new Row(Cluster.TOPICS, "security quota list", "20000000"),
                new Row(Cluster.TOPICS, "broker drain 2", "broker 2 is drained"),
                new Row(Cluster.TOPICS, "broker undrain 2", "broker 2 takes part again"),
                new Row(Cluster.TOPICS, "broker forget 7", "broker 7 was removed from the cluster\n"),
                new Row(Cluster.TOPICS, "broker log-dirs", "/data"),
                new Row(Cluster.TOPICS, "broker fence-status", "it fell silent"),
                new Row(
                        Cluster.TOPICS,
                        "partition move-dir größe 0 --broker 1 --to /plätze",
                        "größe-0 is in /plätze now\n"),
                new Row(Cluster.REPLICAS, "broker decommission 2", "broker 2 has no replicas any more"),
                new Row(Cluster.REPLICAS, "partition reassign plan --topic größe --brokers 1,3", "\"größe\""),
                new Row(Cluster.REPLICAS, "partition reassign execute --file DIR/plän.json", "größe"),
                new Row(
                        Cluster.REPLICAS,
                        "partition reassign status --file DIR/ist.json",
                        "größe          0      1,2  done\n"),
                new Row(Cluster.REPLICAS, "partition reassign cancel --all", "no"),
                new Row(Cluster.TOPICS, "partition give-up-range --help", "Usage: lograft partition give-up-range"),
                new Row(Cluster.TOPICS, "partition explain größe 0", "größe-0: nothing is wrong\n"),
                new Row(Cluster.TOPICS, "broker safe-to-stop 1", "would have no leader (größe-0)", 1),
                new Row(Cluster.GROUPS, "group explain 客户 --seconds 0", "group 客户 has no members\n"),
                new Row(Cluster.GROUPS, "group list", "客户"),
                new Row(Cluster.GROUPS, "group describe 客户", "group 客户: Empty"),
                new Row(Cluster.GROUPS, "group reset-offsets 客户 --to-earliest --execute", "größe"),
                new Row(Cluster.GROUPS, "group release 客户", "group 客户 does not wait for a topic that you may see\n"),
                new Row(Cluster.GROUPS, "group delete 客户", "客户"),
                new Row(Cluster.QUEUES, "queue create 邮件 --topic größe --no-dead-letter", "created queue 邮件 on größe"),
                new Row(
                        Cluster.QUEUES,
                        "queue alter 邮件 --attempts 3",
                        "ordered by key. Each gets 3 attempts, without pauses"),
                new Row(Cluster.QUEUES, "queue list", "größe   key"),
                new Row(Cluster.QUEUES, "queue describe 邮件 --settings", "share.order"),
                new Row(Cluster.QUEUES, "queue explain 邮件", "waits for key \"ä\" (offset 0 of größe-0)"),
                new Row(Cluster.QUEUES, "queue retry 邮件 --key ä", "1 record is ready again\n"),
                new Row(Cluster.QUEUES, "queue redrive 邮件", "has no dead-letter topic", 1),
                new Row(Cluster.QUEUES, "queue reset 邮件 --to-latest --execute", "größe          0    0    1\n"),
                new Row(Cluster.QUEUES, "queue delete 邮件", "deleted queue 邮件\n"),
                new Row(Cluster.QUEUES, "queue work 邮件 --concurrency 0 -- true", "must be from 1 to", 2),
                new Row(Cluster.QUEUES, "group describe 邮件", "use lograft queue describe '邮件'", 1),
                new Row(Cluster.TRANSACTIONS, "transaction list", "größe"),
                new Row(Cluster.TRANSACTIONS, "transaction describe größe", "transactional id größe: Ongoing"),
                new Row(Cluster.TRANSACTIONS, "transaction abort größe", "aborted the transaction of größe"),
                new Row(Cluster.TOPICS, "local start --dir DIR/örtlich --port PORT", "is in use by another program", 1),
                new Row(Cluster.TOPICS, "local status --dir DIR/cluster", "stopped"),
                new Row(Cluster.TOPICS, "local stop --dir DIR/cluster", "No broker was running.\n"),
                new Row(Cluster.TOPICS, "local kill 1 --dir DIR/cluster", "broker 1 does not run", 1),
                new Row(Cluster.TOPICS, "local restart 1 --dir DIR/cluster", "is in use by another program", 1),
                new Row(Cluster.TOPICS, "quickstart DIR/lög --dir DIR/örtlich --port PORT", "is in use by another", 1),
                new Row(Cluster.TOPICS, "perf produce größe --records 10 --size 16", "größe"),
                new Row(Cluster.TOPICS, "perf consume größe --records 1", "größe"),
                new Row(Cluster.TOPICS, "perf latency größe --records 10 --rate 1000 --warm-up 0", "ACKNOWLEDGED"),
                new Row(Cluster.TOPICS, "perf join --runs 1", "first run"),
                new Row(Cluster.TOPICS, "perf failover --dir DIR/keins", "DIR/keins holds no local cluster", 1),
                new Row(Cluster.TOPICS, "profile create neu -b localhost:7400", "created profile neu"),
                new Row(Cluster.TOPICS, "profile use größe", "using profile größe\n"),
                new Row(Cluster.TOPICS, "profile list", "größe"),
                new Row(Cluster.TOPICS, "profile delete größe", "deleted profile größe\n"),
                new Row(Cluster.TOPICS, "completion", "complete -F"),
                new Row(Cluster.TOPICS, "broker start --help", "Usage: lograft broker start"),
                new Row(Cluster.TOPICS, "broker check-upgrade -c DIR/keins", "INVALID_CONFIG", 1),
                new Row(Cluster.TOPICS, "broker stop --help", "Usage: lograft broker stop"),
                new Row(Cluster.TOPICS, "kubernetes prepare-pod --help", "Usage: lograft kubernetes prepare-pod"),
                new Row(
                        Cluster.TOPICS,
                        "kubernetes certificates shop --brokers 0@host --account DIR/keins",
                        "no such file: DIR/keins/namespace",
                        1),
                new Row(
                        Cluster.TOPICS,
                        "kubernetes check-upgrade shop --brokers 3 --account DIR/keins",
                        "no such file: DIR/keins/namespace",
                        1),
                new Row(
                        Cluster.TOPICS,
                        "kubernetes add-voters shop --voters 5 --account DIR/keins",
                        "no such file: DIR/keins/namespace",
                        1),
                new Row(Cluster.TOPICS, "apply DIR/lög", "DIR/lög:1: a file must be a map", 1),
                new Row(Cluster.TOPICS, "apply DIR/größe.yaml", "=5 of user jürgen\napplied 1 step\n"),
                new Row(Cluster.TOPICS, "export --only roles", "members: [jörg]"),
                new Row(Cluster.TOPICS, "schema list --help", "Usage: lograft schema list"),
                new Row(Cluster.TOPICS, "schema describe --help", "Usage: lograft schema describe"),
                new Row(Cluster.TOPICS, "schema config --help", "Usage: lograft schema config"),
                new Row(Cluster.TOPICS, "schema delete --help", "Usage: lograft schema delete"),
                new Row(Cluster.TOPICS, "schema register größe DIR/keins", "no such file: DIR/keins", 1),
                new Row(Cluster.TOPICS, "schema check größe DIR/lög --reference ö", "is not like NAME=SUBJECT", 2),
                new Row(Cluster.TOPICS, "schema infer größe", "the sample of größe has no JSON value", 1),
                new Row(Cluster.TOPICS, "schema import --from größe", "the URL must be http://", 2),
                new Row(Cluster.TOPICS, "mirror create --help", "Usage: lograft mirror create"),
                new Row(Cluster.TOPICS, "mirror list --help", "Usage: lograft mirror list"),
                new Row(Cluster.TOPICS, "mirror describe --help", "Usage: lograft mirror describe"),
                new Row(Cluster.TOPICS, "mirror verify --help", "Usage: lograft mirror verify"),
                new Row(Cluster.TOPICS, "mirror check --help", "Usage: lograft mirror check"),
                new Row(Cluster.TOPICS, "mirror alter --help", "Usage: lograft mirror alter"),
                new Row(Cluster.TOPICS, "mirror pause --help", "Usage: lograft mirror pause"),
                new Row(Cluster.TOPICS, "mirror resume --help", "Usage: lograft mirror resume"),
                new Row(Cluster.TOPICS, "mirror promote --help", "Usage: lograft mirror promote"),
                new Row(Cluster.TOPICS, "mirror failover --help", "Usage: lograft mirror failover"),
                new Row(Cluster.TOPICS, "mirror delete --help", "Usage: lograft mirror delete"),
                new Row(Cluster.TOPICS, "table run --topic größe --to DIR/lake", "lacks the worker for tables", 1),
                new Row(Cluster.TOPICS, "table run --topic größe --to gs://lake", "--to must be a directory", 2),
                new Row(Cluster.GROUPS, "table status", "no tables"),
                new Row(
                        Cluster.GROUPS,
                        "table status --group 客户 --topic größe,typo",
                        "UNKNOWN_TABLE: found no table of typo;",
                        1),
                new Row(Cluster.GROUPS, "table status --group 客户", "größe: no worker runs"),
                new Row(Cluster.TOPICS, "storage status größe", "0           60          80      100          8000"),
                new Row(Cluster.TOPICS, "storage check", "file:///plätze        12"),
                new Row(
                        Cluster.TOPICS,
                        "storage verify größe",
                        "4 intact objects with 8000 bytes of records in 2 partitions\n"
                                + "note: topic größe has 6 leftover keys with 100 bytes"),
                new Row(Cluster.TOPICS, "cluster backup --help", "Usage: lograft cluster backup"),
                new Row(Cluster.TOPICS, "topic restore --help", "Usage: lograft topic restore"),
                new Row(Cluster.TOPICS, "topic purge --help", "Usage: lograft topic purge"),
                new Row(Cluster.TOPICS, "cluster balance status --help", "Usage: lograft cluster balance status"),
                new Row(Cluster.TOPICS, "broker maintenance --help", "Usage: lograft broker maintenance"),
                new Row(Cluster.TOPICS, "broker replace --help", "Usage: lograft broker replace"),
                new Row(Cluster.TOPICS, "cluster restore --help", "Usage: lograft cluster restore"),
                new Row(Cluster.TOPICS, "log dump --help", "Usage: lograft log dump"),
                new Row(Cluster.TOPICS, "log repair --help", "Usage: lograft log repair"),
                new Row(Cluster.TOPICS, "kafka import DIR/keins", "no such file: DIR/keins", 1));
    }

    @TempDir
    Path directory;

    private final InputStream realInput = System.in;
    private FakeCluster fake;
    private ServerSocket taken;
    private String out;
    private String err;

    @AfterEach
    void stop() throws IOException {
        System.setIn(realInput);
        if (fake != null) {
            fake.close();
        }
        if (taken != null) {
            taken.close();
        }
    }

    @Test
    @Tag("slow")
    void noCommandIsLeftOut() {
        Set<String> all = new TreeSet<>();
        Main.catalog().nouns().forEach((noun, command) -> addVerbs(noun, new CommandLine(command.get()), all));
        Set<String> tested = new TreeSet<>();
        rows().forEach(row ->
                tested.add(Main.parse(row.line.replace("PORT", "1").split(" ", -1))
                        .qualifiedName()
                        .replaceFirst("lograft ", "")));
        assertThat(tested).isEqualTo(all);
    }

    private static void addVerbs(String path, CommandLine command, Set<String> all) {
        if (command.getSubcommands().isEmpty()) {
            all.add(path);
        }
        command.getSubcommands().forEach((verb, below) -> addVerbs(path + " " + verb, below, all));
    }

    @ParameterizedTest
    @MethodSource("rows")
    @Tag("slow")
    void doesItsWork(Row row) throws Exception {
        assertThat(run(row, input(), null, null)).as(err).isEqualTo(row.status);
        assertThat(row.status == 0 ? out : err).contains(row.text.replace("DIR", directory.toString()));
        assertOneLineForAPerson(row.status);
    }

    @ParameterizedTest
    @MethodSource("rows")
    @Tag("slow")
    void printsJson(Row row) throws Exception {
        String[] json = row.line.endsWith(" json") ? new String[0] : new String[] {"-o", "json"};
        assertThat(run(row, input(), null, null, json)).isEqualTo(row.status);
        if (!row.line.endsWith("--help")) {
            assertThat(out.lines()).isNotNull().allMatch(line -> JsonTrees.parse(line) != null);
        }
    }

    @ParameterizedTest
    @MethodSource("rows")
    @Tag("long")
    void needsAnInputOnlyToReadIt(Row row) throws Exception {
        InputStream closed = new InputStream() {
            @Override
            public int read() throws IOException {
                throw new IOException("Bad file descriptor");
            }

            @Override
            public int read(byte[] bytes, int offset, int length) throws IOException {
                return read();
            }
        };
        boolean isReader = row.line.startsWith("produce ");
        assertThat(run(row, closed, null, null)).isEqualTo(isReader ? 1 : row.status);
        if (isReader) {
            assertThat(err).endsWith("error: INPUT: standard input cannot be read: Bad file descriptor\n");
        }
    }

    @ParameterizedTest
    @MethodSource("rows")
    @Tag("long")
    void saysThatItsOutputCannotBeWritten(Row row) throws Exception {
        for (String cause : List.of("No space left on device", "Bad file descriptor")) {
            assertThat(run(row, input(), broken(cause), null)).isEqualTo(Math.max(1, row.status));
            assertThat(err)
                    .contains(
                            row.status == 0
                                    ? "error: OUTPUT: cannot write the output: " + cause + "\n"
                                    : row.text.replace("DIR", directory.toString()));
            assertOneLineForAPerson(1);
        }
        assertThat(run(row, input(), broken("Broken pipe"), null)).isEqualTo(row.status);
        assertOneLineForAPerson(row.status);
    }

    @ParameterizedTest
    @MethodSource("rows")
    @Tag("long")
    void aClosedStandardErrorDoesNotChangeTheResult(Row row) throws Exception {
        assertThat(run(row, input(), null, broken("Bad file descriptor"))).isEqualTo(row.status);
        if (row.status == 0) {
            assertThat(out).contains(row.text);
        }
    }

    private void assertOneLineForAPerson(int status) {
        assertThat(err).doesNotContain("INTERNAL", "Exception", "\tat ");
        assertThat(err.lines().filter(line -> line.startsWith("error: "))).hasSize(status == 0 ? 0 : 1);
    }

    private static InputStream input() {
        return new ByteArrayInputStream(INPUT.getBytes(StandardCharsets.UTF_8));
    }

    private static OutputStream broken(String cause) {
        return new OutputStream() {
            @Override
            public void write(int b) throws IOException {
                throw new IOException(cause);
            }
        };
    }

    /** Runs the row against a new cluster; an output that is null is kept. */
    private int run(Row row, InputStream in, OutputStream output, OutputStream notes, String... more) throws Exception {
        stop();
        prepare(row);
        List<String> args = new ArrayList<>();
        for (String word : row.line.split(" ", -1)) {
            args.add(word.replace("DIR", directory.toString()).replace("PORT", "" + taken.getLocalPort()));
        }
        args.addAll(List.of(more));
        ByteArrayOutputStream outBytes = new ByteArrayOutputStream();
        ByteArrayOutputStream errBytes = new ByteArrayOutputStream();
        System.setIn(in);
        int status = Main.run(
                args.toArray(String[]::new),
                Map.of("LOGRAFT_BOOTSTRAP", fake.bootstrap(), "XDG_CONFIG_HOME", directory.toString()),
                output == null ? outBytes : output,
                new PrintStream(notes == null ? errBytes : notes, true, StandardCharsets.UTF_8));
        out = outBytes.toString(StandardCharsets.UTF_8);
        err = errBytes.toString(StandardCharsets.UTF_8);
        return status;
    }

    private void prepare(Row row) throws IOException {
        taken = new ServerSocket(0);
        Path cluster = Files.createDirectories(directory.resolve("cluster"));
        Files.writeString(cluster.resolve("cluster.properties"), "brokers=1\nport=" + taken.getLocalPort() + "\n");
        Files.writeString(
                Files.createDirectories(directory.resolve("lograft")).resolve("profiles.properties"),
                "größe.bootstrap=localhost:7400\n");
        Files.writeString(directory.resolve("lög"), "1\n2\n");
        Files.writeString(directory.resolve("größe.yaml"), "quotas: [{user: jürgen, config: {request_percentage: 5}}]");
        String assignment =
                "{\"version\":1,\"partitions\":[{\"topic\":\"größe\",\"partition\":0,\"replicas\":[1,%d]}]}";
        Files.writeString(directory.resolve("ist.json"), String.format(assignment, 2));
        Files.writeString(directory.resolve("plän.json"), String.format(assignment, 3));
        fake = cluster(row.cluster);
    }

    private static FakeCluster cluster(Cluster kind) {
        if (kind == Cluster.TRANSACTIONS) {
            return new FakeTransactionalIds().with("größe", 0).cluster();
        }
        if (kind == Cluster.REPLICAS) {
            FakeReplicas replicas = new FakeReplicas();
            FakeCluster cluster = replicas.cluster(3);
            replicas.partition("größe", 0, 1, 2);
            return cluster;
        }
        FakeGroupAdmin groups = new FakeGroupAdmin();
        FakeCluster cluster = switch (kind) {
            case GROUPS -> groups.cluster(1);
            case QUEUES -> groups.clusterWith(new CannedQueue("größe"));
            default -> new FakeCluster(1);
        };
        cluster.createTopic("größe", 1);
        try (Lograft writing = Lograft.connect(cluster.bootstrap());
                Producer producer = writing.producer()) {
            producer.send(ProducerRecord.of("größe", "ä", "ö")).join();
        }
        if (kind == Cluster.QUEUES) {
            groups.group("邮件", "share", 1);
        }
        if (kind == Cluster.GROUPS) {
            groups.group("客户", "consumer", 1);
            groups.committed("客户", new TopicPartition("größe", 0), 1);
        }
        return cluster;
    }
}

package io.lograft.cli.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Command lines as people type them for Kafka, and what they are here. */
class TranslatedKafkaCommandTest {
    private static final Pattern WORD = Pattern.compile("'([^']*)'|\"([^\"]*)\"|[^\\s'\"]+");

    /** A cluster with two topics and a group, and a file of each kind. */
    private static final KafkaToolLookups SURROUNDINGS = new KafkaToolLookups() {
        @Override
        public List<String> topics(KafkaToolCommandLine line) {
            return List.of("orders", "payments");
        }

        @Override
        public List<String> groups(KafkaToolCommandLine line) {
            return List.of("billing", "mail");
        }

        @Override
        public String read(String file) {
            return switch (file) {
                case "delete.json" ->
                    "{\"partitions\":[{\"topic\":\"orders\",\"partition\":1,\"offset\":-1}],\"version\":1}";
                case "offsets.csv" -> "orders,0,4\norders,1,10\n";
                case "again.csv" -> "orders,0,4\norders,0,4\n";
                case "two.csv" -> "orders,0,4\norders,0,5\n";
                case "twice.json" -> partitions("\"orders\",\"partition\":1", "\"orders\",\"partition\":1.0");
                case "null.json" -> partitions("\"orders\",\"partition\":0", "null,\"partition\":1");
                case "half.json" -> partitions("\"orders\",\"partition\":0.5");
                case "sheet.json" -> partitions("\"orders\",\"partition\":0.0");
                case "groups.csv" -> "billing,orders,0,4\r\n\"mail\",orders,1,10\r\nmail,payments,0,1\r\n";
                case "colons" -> "segment.ms: 600000 \r\n";
                case "client" -> "bootstrap.servers=PLAINTEXT://a:9092\r\ngroup.id = app \r\nenable.auto.commit=false";
                case "settings" -> "# a comment\nretention.ms=1000\n";
                default -> "no JSON";
            };
        }
    };

    private static String partitions(String... topicsAndNumbers) {
        return Stream.of(topicsAndNumbers)
                .map(fields -> "{\"offset\":5,\"topic\":" + fields + "}")
                .collect(Collectors.joining(",", "{\"partitions\":[", "]}"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                // topics, as each generation of tutorials has them
                "kafka-topics --create --topic orders --bootstrap-server localhost:9092"
                        + "| --bootstrap localhost:9092 topic create orders",
                "kafka-topics --create --zookeeper localhost:2181 --replication-factor 1 --partitions 1 --topic orders"
                        + "| topic create orders --partitions 1 --replicas 1",
                "kafka-topics --create --if-not-exists --topic=orders --config retention.ms=1000 --config cleanup.policy=compact"
                        + "| topic create orders --config retention.ms=1000 --config cleanup.policy=compact --if-not-exists",
                "kafka-topics --list --bootstrap-server a:9092,b:9092 | --bootstrap a:9092,b:9092 topic list",
                "kafka-topics --describe --topic orders | topic describe orders",
                "kafka-topics --describe | topic describe orders payments",
                "kafka-topics --describe --topic 'pay.*' | topic describe payments",
                "kafka-topics --alter --topic orders --partitions 40 | topic add-partitions orders --to 40",
                "kafka-topics --alter --topic orders --config max.message.bytes=128000 --zookeeper z"
                        + "| topic alter orders --config max.message.bytes=128000",
                "kafka-topics --delete --topic orders --if-exists | topic delete orders --if-exists",
                "kafka-topics --delete --topic orders,payments | topic delete orders; topic delete payments",
                "kafka-topics --topic orders --create --partitions 3 --replicati 2 | topic create orders --partitions 3 --replicas 2",
                // what is left over on a line, and does no harm
                "kafka-topics --create --topic orders --exclude-internal '' | topic create orders",
                "kafka-topics --describe --topic orders --partitions 3 --replication-factor 1 | topic describe orders",
                "kafka-topics --list topics --if-exists | topic list",
                "kafka-topics --list --bootstrap-server a:1 --bootstrap-server b:1 | --bootstrap b:1 topic list",
                "kafka-configs --entity-name orders --topic orders --alter --add-config a=1 | topic alter orders --config a=1",
                "kafka-consumer-groups --describe --group g --members --offsets --dry-run | group describe g",
                "kafka-consumer-groups --reset-offsets --group g --all-topics --to-latest --execute --dry-run"
                        + "| group reset-offsets g --to-latest --all-topics --dry-run",
                "kafka-consumer-groups --reset-offsets --group a --group b --from-file again.csv"
                        + "| group reset-offsets a --to-offsets orders:0=4 --dry-run;"
                        + " group reset-offsets b --to-offsets orders:0=4 --dry-run",
                "kafka-reassign-partitions --verify --reassignment-json-file p --broker-list 1"
                        + "| partition reassign status --file p",
                "kafka-leader-election --election-type preferred --path-to-json-file twice.json"
                        + "| topic elect-leader orders --partition 1",
                "kafka-console-consumer --topic t --partition 0 --offset 5 --from-beginning --property print.key"
                        + "| consume t --partition 0 --offset 5 --isolation uncommitted",
                "kafka-console-consumer --topic t --from-beginning --consumer-property auto.offset.reset=latest --consumer-property interceptor.classes=my.Monitor"
                        + "| consume t --from-beginning --isolation uncommitted",
                "kafka-consumer-perf-test --topic t --messages 9 --from-latest | perf consume t --records 9",
                "kafka-producer-perf-test --topic t --num-records 9 --producer-props partitioner.class=my.Own"
                        + "| perf produce t --records 9",
                // settings
                "kafka-configs --entity-type topics --entity-name orders --alter --add-config retention.ms=1,cleanup.policy=[compact,delete]"
                        + "| topic alter orders --config retention.ms=1 --config cleanup.policy=compact,delete",
                "kafka-configs --topic orders --alter --delete-config retention.ms,retention.bytes"
                        + "| topic alter orders --remove retention.ms --remove retention.bytes",
                "kafka-configs --topic orders --alter --add-config-file settings | topic alter orders --config retention.ms=1000",
                "kafka-configs --topic orders --alter --add-config-file colons | topic alter orders --config segment.ms=600000",
                // records
                "kafka-console-producer --topic orders --broker-list localhost:9092 | --bootstrap localhost:9092 produce orders",
                "kafka-console-producer --topic orders --property parse.key=true --property key.separator=:"
                        + "| produce orders --key-separator=: --strict",
                "kafka-console-producer -topic orders --property parse.headers=true --property headers.delimiter=; --property ignore.error=true"
                        + "| produce orders --headers-delimiter=;",
                "kafka-console-consumer --topic orders --consumer.config client --from-beginning true"
                        + "| --bootstrap a:9092 consume orders --from-beginning --group app --no-commit --isolation uncommitted",
                "kafka-consumer-groups --reset-offsets --all-groups --from-file groups.csv --topic orders --execute"
                        + "| group reset-offsets billing --to-offsets orders:0=4 --execute;"
                        + " group reset-offsets mail --to-offsets orders:1=10 --execute",
                "kafka-delete-records --offset-json-file sheet.json"
                        + "| topic delete-records orders --partition 0 --before 5",
                "kafka-cluster unregister -b a:9092 -i 3 | --bootstrap a:9092 broker forget 3",
                "kafka-console-producer --topic orders --reader-property parse.key=true --producer-property acks=1 --producer-property compression.type=zstd"
                        + "| produce orders --key-separator=`\t` --strict --acks 1 --compression zstd",
                "kafka-console-producer --topic orders --compression-codec --request-required-acks all"
                        + "| produce orders --acks all --compression gzip",
                "kafka-console-consumer --topic orders --from-beginning --bootstrap-server localhost:9092"
                        + "| --bootstrap localhost:9092 consume orders --from-beginning --isolation uncommitted",
                "kafka-console-consumer --topic orders --group billing --max-messages 10 --timeout-ms 500"
                        + "| consume orders --max-messages 10 --timeout-ms 500 --group billing --isolation uncommitted",
                "kafka-console-consumer --topic t --isolation-level read_committed --consumer-property isolation.level=read_uncommitted"
                        + "| consume t --isolation committed",
                "kafka-console-consumer --topic t --consumer-property isolation.level=read_committed"
                        + "| consume t --isolation committed",
                "kafka-console-consumer --topic orders --partition 0 --offset 5 | consume orders --partition 0 --offset 5 --isolation uncommitted",
                "kafka-console-consumer --whitelist 'ord.*' --consumer-property group.id=g --consumer-property auto.offset.reset=earliest"
                        + "| consume --include ord.* --from-beginning --group g --isolation uncommitted",
                "kafka-console-consumer --topic counts --formatter kafka.tools.DefaultMessageFormatter --property print.key=true --property value.deserializer=org.apache.kafka.common.serialization.LongDeserializer"
                        + "| consume counts --isolation uncommitted",
                // groups
                "kafka-consumer-groups --list | group list",
                "kafka-consumer-groups --describe --group billing | group describe billing",
                "kafka-consumer-groups --describe --all-groups" + "| group describe billing; group describe mail",
                "kafka-consumer-groups --delete --group billing --group mail | group delete billing; group delete mail",
                "kafka-consumer-groups --reset-offsets --group billing --topic orders --to-earliest"
                        + "| group reset-offsets billing --to-earliest --topic orders --dry-run",
                "kafka-consumer-groups --reset-offsets --group billing --topic orders:0,1 --to-offset 7 --execute"
                        + "| group reset-offsets billing --to-offset 7 --topic orders:0,1 --execute",
                "kafka-consumer-groups --reset-offsets --group billing --all-topics --shift-by -10 --execute"
                        + "| group reset-offsets billing --shift-by -10 --all-topics --execute",
                "kafka-consumer-groups --reset-offsets --group billing --from-file offsets.csv --execute"
                        + "| group reset-offsets billing --to-offsets orders:0=4,orders:1=10 --execute",
                // replicas and the rest
                "kafka-reassign-partitions --generate --topics-to-move-json-file t.json --broker-list 1,2"
                        + "| partition reassign plan --topics-file t.json --brokers 1,2",
                "kafka-reassign-partitions --reassignment-json-file p.json --execute --throttle 50000000"
                        + "| partition reassign execute --file p.json --throttle 50000000",
                "kafka-reassign-partitions --reassignment-json-file p.json --verify"
                        + "| partition reassign status --file p.json",
                "kafka-reassign-partitions --reassignment-json-file p.json --cancel"
                        + "| partition reassign cancel --file p.json",
                "kafka-producer-perf-test --topic t --num-records 5 --transaction-duration-ms 100 --producer-props transactional.id=x"
                        + "| perf produce t --records 5 --transactional-id x --transaction-ms 100",
                "kafka-reassign-partitions --list | partition reassign status",
                "kafka-get-offsets --broker-list localhost:9092 --topic orders --time -1"
                        + "| --bootstrap localhost:9092 topic describe orders",
                "kafka-run-class kafka.tools.GetOffsetShell --topic orders | topic describe orders",
                "kafka-leader-election --election-type preferred --topic orders --partition 1"
                        + "| topic elect-leader orders --partition 1",
                "kafka-leader-election --election-type PREFERRED --all-topic-partitions"
                        + "| topic elect-leader orders; topic elect-leader payments",
                "kafka-delete-records --offset-json-file delete.json"
                        + "| topic delete-records orders --partition 1 --before -1",
                "kafka-producer-perf-test --topic orders --num-records 1000 --record-size 100 --throughput -1 --producer-props bootstrap.servers=localhost:9092 acks=1 batch.size=8196"
                        + "| --bootstrap localhost:9092 perf produce orders --records 1000 --size 100 --batch-bytes 8196 --acks 1",
                "kafka-consumer-perf-test --topic orders --messages 1000 --broker-list localhost:9092 --timeout 1500"
                        + "| --bootstrap localhost:9092 perf consume orders --records 1000 --idle-seconds 2",
            })
    void isACommandOfOurs(String typed, String ours) {
        List<String> words = words(typed);
        TranslatedKafkaCommand translation =
                KafkaTools.translate(words.get(0), words.subList(1, words.size()), SURROUNDINGS);
        assertThat(translation.steps().stream()
                        .map(step -> String.join(" ", step.command()))
                        .collect(Collectors.joining("; ")))
                .isEqualTo(ours.replace("`", ""));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "kafka-topics --list --foo | --foo is not an option of kafka-topics.sh",
                "kafka-topics --describe --un | it may be one of --unavailable-partitions, --under-min-isr-partitions",
                "kafka-topics --list --topic | --topic needs a value",
                "kafka-topics --topic orders | needs exactly one of --create",
                "kafka-topics --delete | kafka-topics.sh needs --topic",
                "kafka-topics --describe --topic 'x.*' | no topic matches",
                "kafka-topics --create --topic a --replica-assignment 1:2 --partitions 3 | exclude each other",
                "kafka-topics --delete --topic orders --partitions 1 | does not take --partitions with --delete",
                "kafka-topics --delete --topic '.*' --unavailable-partitions | does not take --unavailable-partitions",
                "kafka-topics --delete --topic orders --topic payments | takes --topic only once",
                "kafka-topics --delete --topic orders payments | is not the value of any option",
                "kafka-topics --alter --topic orders --partitions 3 --replication-factor 2 | does not take --replication-factor",
                "kafka-configs --alter --entity-type users --entity-name '' --add-config a=1 | --entity-name is empty",
                "kafka-configs --alter --topic orders --user alice --add-config a=1 | takes one entity",
                "kafka-configs --alter --user-defaults --add-config SCRAM-SHA-256=[password=x] | one named user",
                "kafka-acls --remove --topic orders --operation Write | --operation needs --allow-principal",
                "kafka-acls --remove --topic orders --allow-host 10.0.0.1 | --allow-host needs --allow-principal",
                "kafka-acls --add --allow-principal alice --topic orders | is not like User:alice",
                "kafka-acls --add --allow-principal User:a --group g --operation Write | --group has no operation WRITE",
                "kafka-acls --list --operation Read | does not take --operation with --list",
                "kafka-consumer-groups --reset-offsets --group g --to-earliest --execute | needs --topic or --all-topics",
                "kafka-consumer-groups --reset-offsets --group g --all-topics --to-latest --execute=false | takes no value",
                "kafka-consumer-groups --reset-offsets --all-groups --from-file offsets.csv | without a group",
                "kafka-consumer-groups --reset-offsets --group other --from-file groups.csv | no offset for group other",
                "kafka-consumer-groups --delete --group g --topic orders | does not take --topic with --delete",
                "kafka-consumer-groups --delete --group g --dry-run | does not take --dry-run with --delete",
                "kafka-consumer-groups --delete --all-groups --state Empty | does not take --state with --delete",
                "kafka-consumer-groups --delete --all-groups --group g | exclude each other",
                "kafka-delete-records --offset-json-file twice.json | names partition orders-1 twice",
                "kafka-delete-records --offset-json-file null.json | entry 2: \"topic\" is null",
                "kafka-delete-records --offset-json-file half.json | entry 1: \"partition\" is 0.5",
                "kafka-leader-election --election-type unclean --all-topic-partitions --topic t | needs exactly one of",
                "kafka-leader-election --election-type clean --all-topic-partitions | neither preferred nor unclean",
                "kafka-reassign-partitions --execute --reassignment-json-file p --broker-list 1 | does not take --broker-list",
                "kafka-console-producer --topic t --producer-property partitioner.class=my.Own | partitioner.class=my.Own",
                "kafka-console-consumer --topic t --group g --consumer.config client | name different groups",
                "kafka-console-consumer --topic t --consumer-property auto.offset.reset=none | only earliest and latest are supported",
                "kafka-configs --alter --topic orders --add-config retention.ms | is not KEY=VALUE",
                "kafka-console-producer --topic orders --producer-property transactional.id=x | does not write in transactions",
                "kafka-console-consumer --topic orders --property print.colour=true | property print.colour is not known",
                "kafka-console-consumer --topic orders --value-deserializer my.Avro | deserializer my.Avro is not supported",
                "kafka-console-consumer --topic t --isolation-level committed | is neither read_committed nor",
                "kafka-console-consumer --from-beginning | needs --topic or --include",
                "kafka-console-consumer --topic t --from-beginning false | is not the value of any option",
                "kafka-console-consumer --topic t --consumer-property group.id=g enable.auto.commit=false | is not the value of any option",
                "kafka-console-consumer --topic t --group g --from-beginning --consumer-property auto.offset.reset=latest | exclude each other",
                "kafka-console-producer --topic t --producer-property interceptor.classes=my.Own | load no classes",
                "kafka-consumer-groups --reset-offsets --group g --from-file two.csv | two offsets for orders-0",
                "kafka-consumer-groups --describe | needs exactly one of --group, --all-groups",
                "kafka-consumer-groups --delete-offsets --group g | needs --topic",
                "kafka-get-offsets --topic orders --time yesterday | is not one of latest",
                "kafka-delete-records --offset-json-file other | other is not a JSON object with \"partitions\"",
                "kafka-features describe | there is no kafka-features here, but kafka-acls",
                "kafka-topics –zookeeper localhost:2181 –list | begins with a long dash, as web pages print it; write --zookeeper",
                "kafka-topics --list —exclude-internal | write --exclude-internal",
                "kafka-run-class kafka.tools.ConsumerOffsetChecker --group g | run kafka-consumer-groups.sh --describe --group GROUP",
                "kafka-run-class kafka.admin.DeleteTopicCommand --topic t | run kafka-topics.sh --delete --topic TOPIC",
                "kafka-run-class kafka.admin.ShutdownBroker --broker 1 | run lograft broker drain ID",
                "kafka-consumer-groups --list --state Stabel | Stabel is not one of",
                "kafka-share-groups --list --state Stabel | Stabel is not one of",
            })
    void anUnsupportedOptionIsRefusedWithAdvice(String typed, String message) {
        List<String> words = words(typed);
        assertThatThrownBy(() -> KafkaTools.translate(words.get(0), words.subList(1, words.size()), SURROUNDINGS))
                .isInstanceOf(KafkaToolUsageException.class)
                .hasMessageContaining(message);
    }

    @Test
    void oneNoteSaysWhatIsUsedInstead() {
        assertThat(notes("kafka-topics --list --zookeeper localhost:2181"))
                .containsExactly("--zookeeper is not needed: there is no ZooKeeper; the broker of $LOGRAFT_BOOTSTRAP or"
                        + " localhost:7400 is asked instead");
        assertThat(notes("kafka-console-producer --topic t --sync --timeout 9 --producer-property linger.ms=5"))
                .containsExactly(
                        "--sync, --timeout ignored: the client here does that by itself",
                        "linger.ms ignored: the client here does that by itself");
        assertThat(notes("kafka-topics --list all --partitions 3 --bootstrap-server a:1 --bootstrap-server b:1"))
                .containsExactly(
                        "'all' ignored: it is not the value of any option",
                        "--partitions ignored: it has no effect with --list",
                        "--bootstrap-server is repeated; its last value counts");
        assertThat(notes("kafka-topics --list --bootstrap-server localhost:9092"))
                .isEmpty();
    }

    @Test
    void aNoteGivesTheRealReasonForIgnoringASetting() {
        assertThat(
                        notes(
                                "kafka-console-producer --topic t --producer-property parse.key=true --producer-property lingr.ms=5"))
                .containsExactly(
                        "lingr.ms ignored: these commands have no such setting",
                        "parse.key ignored: it is not a setting of the client; pass it with --property");
        assertThat(
                        notes(
                                "kafka-reassign-partitions --generate --topics-to-move-json-file f --broker-list 1 --disable-rack-aware"))
                .containsExactly(
                        "--disable-rack-aware ignored: the plan always spreads replicas over the brokers' racks");
    }

    private static List<String> notes(String typed) {
        List<String> words = words(typed);
        return KafkaTools.translate(words.get(0), words.subList(1, words.size()), SURROUNDINGS)
                .line()
                .notes();
    }

    @Test
    void commandsInTheDocumentsAreUnderstood() throws IOException {
        Matcher command = Pattern.compile("(?m)(?:^|[|] )bin/(kafka-(?!server)[a-z-]+)[.]sh (.*)$")
                .matcher(Files.readString(Path.of("../docs/reference/kafka-compatibility.md")));
        int count = 0;
        while (command.find()) {
            TranslatedKafkaCommand translation =
                    KafkaTools.translate(command.group(1), words(command.group(2)), SURROUNDINGS);
            assertThat(translation.steps().isEmpty() && translation.work().equals(TranslatedKafkaCommand.Work.NONE))
                    .as("%s does nothing", command.group())
                    .isFalse();
            count++;
        }
        assertThat(count).isEqualTo(8);
    }

    @Test
    void everyToolHasItsNameInTheDirectoryOfCommands() {
        Set<String> links = new TreeSet<>();
        for (String file : new File("../bin").list()) {
            links.add(file.replaceFirst("\\.sh$", ""));
        }
        assertThat(links).containsAll(KafkaTools.names());
    }

    private static List<String> words(String line) {
        List<String> words = new ArrayList<>();
        Matcher word = WORD.matcher(line);
        while (word.find()) {
            String quoted = word.group(1) == null ? word.group(2) : word.group(1);
            words.add(quoted == null ? word.group() : quoted);
        }
        return words;
    }
}

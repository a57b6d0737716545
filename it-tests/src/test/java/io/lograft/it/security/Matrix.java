package io.lograft.it.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.access.AccessRule;
import io.lograft.access.Operation;
import io.lograft.client.Admin;
import io.lograft.client.NewTopic;
import io.lograft.client.ProducerRecord;
import io.lograft.client.reassign.ReassignmentOptions;
import io.lograft.it.fixtures.Eventually;
import io.lograft.it.fixtures.Operator;
import io.lograft.model.TopicId;
import io.lograft.model.TopicPartition;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Makes calls as everybody that a rule has to tell apart, and collects who was treated wrongly. */
final class Matrix {
    static final String USER = "probe";
    static final String TOPIC = "matrix";

    /**
     * A line of a table: name | rights, or "anybody", or "brokers" | request | what an answer shows only with the rights.
     */
    record Row(String name, String needs, String request, String shown) {
        static List<Row> of(String table) {
            return table.lines()
                    .map(line -> (line + "|||").split(" *\\| *", -1))
                    .flatMap(cells ->
                            Stream.of(cells[0].split(" ", -1)).map(name -> new Row(name, cells[1], cells[2], cells[3])))
                    .toList();
        }

        List<AccessRule> rights() {
            return Stream.of(needs.split(", ", -1))
                    .map(need -> need.split(" ", -1))
                    .filter(words -> words.length == 2)
                    .map(words -> AccessRule.allow(USER, Operation.parse(words[0]), words[1]))
                    .toList();
        }
    }

    enum Who {
        PLAINTEXT,
        STRANGER,
        PROBE,
        SUPER_USER,
        BROKER
    }

    /** Makes a call in all its forms; answers have UNAUTHENTICATED or AUTHORIZATION_FAILED in them where it was refused. */
    interface Calls {
        Map<String, String> answers(Who who, Row row) throws Exception;
    }

    private static final List<AccessRule> EVERYTHING = Stream.of("cluster", "topic:*", "group:*")
            .map(all -> AccessRule.allow(USER, Operation.ALL, all))
            .toList();

    private final SecureCluster cluster;
    private final Calls calls;
    private final List<String> wrong = new ArrayList<>();
    private List<AccessRule> granted = List.of();
    private int count;

    Matrix(SecureCluster cluster, Calls calls) {
        this.cluster = cluster;
        this.calls = calls;
    }

    static Map<Who, Path> holders(SecureCluster cluster) throws IOException {
        return Map.of(
                Who.STRANGER,
                cluster.stranger(),
                Who.PROBE,
                cluster.certified(USER),
                Who.SUPER_USER,
                cluster.files.root(),
                Who.BROKER,
                cluster.files.broker(2));
    }

    /** The topic, and the group "matrix-group" with an offset of it, both served by broker 1. */
    static TopicId prepare(SecureCluster cluster) {
        Admin admin = cluster.admin().admin();
        if (admin.listTopics().stream().noneMatch(topic -> topic.name().equals(TOPIC))) {
            admin.createTopic(NewTopic.of(TOPIC));
            cluster.admin()
                    .producer()
                    .send(ProducerRecord.of(TOPIC, "a record"))
                    .join();
            admin.groups().alter("matrix-group", Map.of(new TopicPartition(TOPIC, 0), 1L));
            for (String topic : List.of(TOPIC, "__consumer_offsets")) {
                admin.reassignPartitions(
                        Map.of(new TopicPartition(topic, 0), List.of(1, 2)), ReassignmentOptions.unlimited());
                Eventually.holds(Operator.WAIT, "broker 1 leads " + topic, () -> {
                    cluster.operator.tries("topic elect-leader " + topic + ":0");
                    return admin.describeTopic(topic).partitions().getFirst().leader() == 1;
                });
            }
            cluster.operator.sees("group describe matrix-group", TOPIC + " +0 +1 ");
        }
        return admin.describeTopic(TOPIC).id();
    }

    void run(List<Row> rows) throws Exception {
        for (Row row : rows) {
            boolean isForUsers = !row.needs().equals("brokers");
            expect(row.needs().equals("anybody"), Who.PLAINTEXT, row);
            expect(row.needs().equals("anybody"), Who.STRANGER, row);
            expect(isForUsers, Who.SUPER_USER, row);
            expect(true, Who.BROKER, row);
            grant(isForUsers ? row.rights().stream() : EVERYTHING.stream());
            expect(isForUsers, Who.PROBE, row);
            for (AccessRule needed : row.rights()) {
                refusedWithout(needed, row);
            }
            grant(Stream.empty());
            expect(isForUsers && row.rights().isEmpty(), Who.PROBE, row);
        }
        System.out.println(count + " calls, " + wrong.size() + " judged wrongly");
        assertThat(wrong).isEmpty();
    }

    private void refusedWithout(AccessRule needed, Row row) throws Exception {
        // One less, made up for by every operation that does not imply it, and by the right one elsewhere.
        Stream<AccessRule> otherOperations = Stream.of(Operation.values())
                .filter(other -> other != Operation.ALTER_ACCESS && !other.implies(needed.operation()))
                .map(other -> AccessRule.allow(USER, other, needed.resources()));
        grant(Stream.of(
                        row.rights().stream().filter(right -> !right.equals(needed)),
                        otherOperations,
                        Stream.of(needed.from("127.0.0.9")))
                .flatMap(part -> part));
        expect(false, Who.PROBE, row);
        grant(Stream.concat(
                row.rights().stream(),
                Stream.of(AccessRule.allow(USER, Operation.ALL, needed.resources()), needed.denying())));
        expect(false, Who.PROBE, row);
    }

    private void grant(Stream<AccessRule> rules) {
        List<AccessRule> now = rules.toList();
        cluster.admin().admin().access().alter(now, granted);
        granted = now;
    }

    private void expect(boolean isLetIn, Who who, Row row) throws Exception {
        calls.answers(who, row).forEach((form, answer) -> {
            count++;
            boolean isRefused = answer.contains("UNAUTHENTICATED") || answer.contains("AUTHORIZATION_FAILED");
            if (isLetIn != (row.shown().isEmpty() ? !isRefused : answer.contains(row.shown()))) {
                wrong.add("%n%s %s must be %s for %s with %s: %s"
                        .formatted(row.name(), form, isLetIn ? "served" : "refused", who, granted, answer));
            }
        });
    }
}

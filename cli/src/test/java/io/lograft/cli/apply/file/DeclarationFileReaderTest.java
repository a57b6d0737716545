package io.lograft.cli.apply.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lograft.access.RoleMember;
import io.lograft.cli.CliFailure;
import io.lograft.cli.apply.model.Declarations;
import io.lograft.model.SchemaDefinition;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Files as people and their tools write them, and the messages for their mistakes. */
@Tag("slow")
class DeclarationFileReaderTest {
    private static final String PLAIN = """
            topics:
              - name: no
                partitions: 007
                config: {retention.ms: 7d}
              - name: 1.10
                config: {retention.ms: 604800000}
            roles:
              - name: jörg
                members: [Group:/billing, User:007]
            """;

    @TempDir
    Path directory;

    static Stream<String> otherSpellings() {
        return Stream.of(
                PLAIN,
                PLAIN.replace("\n", "\r\n"),
                "%YAML 1.2\n---\n# A comment.\n" + PLAIN.replace("roles:", "---\n---\nroles:") + "...\n",
                """
                x-week: &week {retention.ms: 1w}
                x-topic: &topic {partitions: 3, config: *week}
                topics:
                - <<: *topic
                  name: "no"
                  partitions: 7
                - name: !!str 1.10
                  replicas:
                  config:
                    <<: [*week, {retention.ms: 1}]
                roles: [{name: 'Role:jörg', members: ['Group:/billing', 007]}]
                """,
                """
                {
                \t"topics": [
                \t\t{"name":"no",\t"partitions":7, "replicas": null, "config": {"retention.ms": 604800000}},
                \t\t{"name": "1.10", "config": {"retention.ms": "168h"}}],
                \t"roles": [{"name": "j\\u00f6rg", "members": ["Group:\\/billing", "007"]}]
                }""");
    }

    @ParameterizedTest
    @MethodSource("otherSpellings")
    void everySpellingMeansTheSame(String text) throws IOException {
        assertIsPlain(read(Files.writeString(directory.resolve("f"), text)));
    }

    @Test
    void aByteOrderMarkIsIgnored() throws IOException {
        byte[] bytes = ("\uFEFF" + PLAIN).getBytes(StandardCharsets.UTF_8);
        assertIsPlain(DeclarationFileReader.read(List.of("-"), new ByteArrayInputStream(bytes)));
    }

    private static void assertIsPlain(Declarations files) {
        assertThat(files.topics())
                .extracting(topic -> topic.name() + " " + topic.partitionCount().orElse(0) + " "
                        + topic.replicaCount().orElse(0) + " " + Declarations.plain(topic.config()))
                .containsExactly("no 7 0 {retention.ms=604800000}", "1.10 0 0 {retention.ms=604800000}");
        assertThat(files.access())
                .extracting(Declarations.Entry::value)
                .containsExactly(new RoleMember("jörg", "Group:/billing"), new RoleMember("jörg", "007"));
    }

    @Test
    void aFolderGivesItsFilesAndNotThoseBelowIt() throws IOException {
        Files.writeString(
                Files.createDirectory(directory.resolve("schemas")).resolve("order.json"), "{\"type\":\"object\"}");
        Files.writeString(directory.resolve("a.YML"), "subjects: [{name: s, file: schemas/order.json}]");
        Files.writeString(directory.resolve("b.json"), "{\"topics\": [{\"name\": \"t\"}]}");
        Files.writeString(directory.resolve("README.md"), "# Topics: [");
        Files.writeString(directory.resolve(".gitlab-ci.yml"), "stages: []");
        Declarations files = read(directory);
        assertThat(files.topics()).hasSize(1);
        assertThat(files.subjects().getFirst().versions().getFirst().definition())
                .isEqualTo(SchemaDefinition.of("JSON", "{\"type\":\"object\"}"));
        Files.writeString(directory.resolve("c.yaml"), "\ntopics: [{name: t}]");
        assertThatThrownBy(() -> read(directory))
                .hasMessageContaining("c.yaml:2: topic t is already declared at ")
                .hasMessageEndingWith("b.json:1");
    }

    /** A semicolon stands for the end of a line. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            topic: []                                              | 1: a file has no field 'topic'; did you mean 'topics'?
            topics:;- name: t;  partition: 3                       | 3: a topic has no field 'partition'; did you mean 'partitions'?
            topics:;- name: t;  replicationFactor: 3               | 3: a topic has no field 'replicationFactor'; its fields are name,
            topics:;- name: t;  name: u                            | 3: the key 'name' is already in line 2
            topics:;  name: t                                      | 2: topics must be a list
            topics:;- orders                                       | 2: a topic must be a map
            topics:;- partitions: 1                                | 2: a topic needs the field 'name'
            topics:;- name: null                                   | 2: name has no value
            topics:;- name: a b                                    | 2: 'a b' is not a valid topic name
            topics:;- name: t;  partitions: 0                      | 3: partitions is '0'
            topics:;- name: t;  config:;    retension.ms: 1        | 4: there is no topic setting 'retension.ms'; did you mean 'retention.ms'?
            topics:;- name: t;  config:;    log.retention.ms: 1    | 4: write retention.ms here
            topics:;- name: t;  config:;    retention.ms: 7 moons  | 4: retention.ms is '7 moons', allowed is
            topics:;- name: t;  config:;    cleanup.policy:        | 4: cleanup.policy has no value
            topics:;- name: t;  config:;    retention.ms: ''       | 4: retention.ms is empty
            topics:;- name: !ENV t                                 | 2: the tag !ENV is not supported
            topics:;- name: "t;- name: u                           | 3: this is not valid YAML
            topics:;\t- name: t                                    | 2: this is not valid YAML
            topics:;- name: t\1u                                   | 2: the character U+0001
            topics: &a [*a]                                        | 1: no anchor &a
            settings: {log.dirs: /data}                            | 1: log.dirs cannot be changed while brokers run
            settings: {log.retention.hours: 1}                     | 1: write log.retention.ms here
            settings: {deletions.paused: false}                    | 1: deletions.paused is set by the brokers
            settings: {topic.policy.name.pattern: '('}             | 1: topic.policy.name.pattern is '('
            roles:;- name: r;  members: ann, bob                   | 3: members has a comma, but is no list
            roles:;- name: r;  members: ['Group: /a']              | 3: "role r of Group: /a" can never match
            acls:;- principal: a;  deny: read;  resources: group:a, group:b | 4: resources has a comma
            acls:;- principal: a;  allow: read;  resources: t;  host:       | 5: host has no value
            owns: {topics: [a*b]}                                  | 1: 'a*b' is neither a name nor a prefix
            owns: {topics: ['shop/*']}                             | 1: 'shop/*' can never match
            owns: {topics: ['!shop.*']}                            | 1: the files except some topics, but own none
            owns: {settings: [retention.ms]}                       | 1: 'retention.ms' can never match
            owns: {users: ['Role:shop']}                           | 1: 'Role:shop' can never match
            apiVersion: kafka.strimzi.io/v1;kind: KafkaTopic       | 1: 'apiVersion' belongs to the format of another tool
            topics:;  orders:;    partitions: 1                    | 1: 'topics' belongs to the format of another tool
            queues: [{name: q}]                                    | 1: a queue needs the field 'topics'
            subjects: [{name: s, schema: {type: int}}]             | 1: schema must be text
            subjects: [{name: s, file: missing.avsc}]              | 1: cannot read missing.avsc: no such file
            roles:;- name: r;  members:;  - group:a                | 4: a member is NAME, User:NAME or Group:NAME
            roles:;- name: r;  members:;  - Group: a               | 4: a member must be one value
            roles:;- name: r;  members:;  - ann;  - User:ann       | 5: "role r of User:ann" is already declared
            acls: [{principal: 'Group:a', deny: read, resources: t}] | 1: a principal is NAME, User:NAME or Role:NAME, and not 'Group:a'; make the group
            acls: [{principal: a, resources: t}]                   | 1: an ACL needs either 'allow' or 'deny'
            acls: [{principal: a, allow: reed, resources: t}]      | 1: 'reed' is not a valid operation
            acls: [{principal: a, deny: read, resources: t, host: pc}] | 1: "deny User:a to read topic:t from pc" can never match
            acls:;- principal: *;  allow: read                     | 2: this is not valid YAML
            quotas: [{user: a, config: {producer_byte_rate: lots}}] | 1: producer_byte_rate is 'lots'
            """)
    void aMistakeIsNamedWithItsLine(String text, String message) throws IOException {
        Path file = Files.writeString(directory.resolve("f.yaml"), text.replace(";", "\r\n"));
        assertThatThrownBy(() -> read(file))
                .isInstanceOf(CliFailure.class)
                .hasMessageStartingWith(file + ":" + message);
    }

    @Test
    void aliasesAndNestingAreBounded() throws IOException {
        StringBuilder doubling = new StringBuilder("x-0: &a0 [a, a]\n");
        IntStream.range(1, 40)
                .forEach(level -> doubling.append("x-%d: &a%<d [*a%d, *a%<d]\n".formatted(level, level - 1)));
        Path file = Files.writeString(directory.resolve("f"), doubling);
        assertThatThrownBy(() -> read(file)).hasMessageContaining("all that their aliases stand for");
        Files.writeString(file, "[".repeat(100_000));
        assertThatThrownBy(() -> read(file)).hasMessageContaining("levels deep");
    }

    @Test
    void theLimitsCountForAllFilesOfARun() throws IOException {
        String half = "#".repeat(DeclarationSizeLimits.BYTES_MAX / 2);
        Files.writeString(directory.resolve("a.yaml"), "topics: []");
        Files.writeString(directory.resolve("b.yaml"), half);
        Files.writeString(directory.resolve("c.yaml"), half);
        assertThatThrownBy(() -> read(directory)).hasMessageContaining("c.yaml: the files of a run may have 32 MiB");
    }

    @Test
    void anEmptyInputAndAnOldCodePageAreRefused() throws IOException {
        Path file = Files.writeString(directory.resolve("f"), "# Nothing.\n");
        assertThatThrownBy(() -> read(file)).hasMessageStartingWith("nothing is declared in");
        Files.writeString(file, PLAIN, StandardCharsets.ISO_8859_1);
        assertThatThrownBy(() -> read(file)).hasMessageContaining("line 8 is not UTF-8 text; save the file as UTF-8");
    }

    private static Declarations read(Path path) throws IOException {
        return DeclarationFileReader.read(List.of(path.toString()), InputStream.nullInputStream());
    }
}

package io.lograft.broker.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.constantpool.MethodRefEntry;
import java.lang.classfile.constantpool.PoolEntry;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.apache.kafka.common.protocol.Message;
import org.junit.jupiter.api.Test;

/**
 * Each field of each served request is read by the listener's code, or is listed with the reason why it is not. A newer
 * Kafka library then cannot add a field unnoticed.
 */
final class UnreadFieldsTest {
    private static final List<Path> LISTENER = List.of(
            Path.of("../broker-node/protocols/target/classes/io/lograft/broker/kafka"),
            Path.of("../options/queues/target/classes/io/lograft/broker/kafka"));
    private static final Path REASONS = Path.of("src/test/resources/golden/kafka-unread-fields.txt");

    @Test
    void eachFieldIsReadOrHasAReason() throws IOException {
        SortedSet<String> unread = new TreeSet<>();
        try (ServedBroker broker = new ServedBroker(new ScriptedQueues())) {
            broker.served()
                    .forEach(api -> addFields(api.messageType.newRequest().getClass(), unread));
        }
        assertThat(unread).hasSizeGreaterThan(300);
        for (Path classes : LISTENER) {
            unread.removeAll(calledMethods(classes));
        }

        List<String> listed = Files.readAllLines(REASONS);
        assertThat(listed).allMatch(line -> line.matches("\\S+: \\S.*\\."), "FIELD: A reason.");
        assertThat(unread)
                .containsExactlyElementsOf(listed.stream()
                        .map(line -> line.substring(0, line.indexOf(':')))
                        .toList());
    }

    private static void addFields(Class<?> message, Set<String> fields) {
        for (Field field : message.getDeclaredFields()) {
            // The fields of the protocol have package access.
            if (field.getModifiers() == 0) {
                fields.add(name(message.getName(), field.getName()));
            }
        }
        Stream.of(message.getDeclaredClasses())
                .filter(Message.class::isAssignableFrom)
                .forEach(part -> addFields(part, fields));
    }

    private static Set<String> calledMethods(Path classes) throws IOException {
        Set<String> called = new HashSet<>();
        try (Stream<Path> files = Files.walk(classes)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                for (PoolEntry entry : ClassFile.of().parse(file).constantPool()) {
                    if (entry instanceof MethodRefEntry method) {
                        called.add(name(
                                method.owner().asInternalName().replace('/', '.'),
                                method.name().stringValue()));
                    }
                }
            }
        }
        return called;
    }

    private static String name(String type, String member) {
        return type.substring(type.lastIndexOf('.') + 1)
                        .replace("RequestData", "")
                        .replace('$', '.') + "." + member;
    }
}

package io.lograft.broker;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;

import com.tngtech.archunit.lang.ArchRule;
import java.util.Arrays;
import java.util.stream.Stream;

/** Says which packages one of the broker's may use. */
final class ImportRules {
    static final String ROOT = "io.lograft.broker.";
    static final String METADATA = "io.lograft.metadata..";
    static final String WIRE = "io.lograft.wire";
    static final String RECORD = "io.lograft.record";
    static final String MESSAGES = "io.lograft.proto.v1";
    static final String GRPC = "io.grpc..";
    static final String PROTOBUF = "com.google.protobuf";
    static final String AWS_SDK = "software.amazon.awssdk..";
    static final String LOGGER = "org.slf4j";
    static final String LOCK_NOTES = "com.google.errorprone.annotations.concurrent";

    private ImportRules() {}

    /** Besides these its own package, the model and the JDK, which are open to all. */
    static ArchRule mayUseOnly(String name, String... others) {
        String[] allowed = Arrays.copyOf(others, others.length + 4);
        allowed[others.length] = ROOT + name;
        allowed[others.length + 1] = "io.lograft.model";
        allowed[others.length + 2] = "java..";
        allowed[others.length + 3] = "io.lograft.metadata.setting";
        return classes()
                .that()
                .resideInAPackage(ROOT + name)
                .should()
                .onlyDependOnClassesThat()
                .resideInAnyPackage(allowed);
    }

    /** For a package of Kafka's protocol, which may also use the metadata and Kafka's generated messages. */
    static ArchRule kafkaMayUseOnly(String name, String... others) {
        Stream<String> shared = Stream.of(
                METADATA,
                "org.apache.kafka.common",
                "org.apache.kafka.common.message",
                "org.apache.kafka.common.protocol..",
                "org.apache.kafka.common.record.internal");
        return mayUseOnly(name, Stream.concat(shared, Arrays.stream(others)).toArray(String[]::new));
    }
}

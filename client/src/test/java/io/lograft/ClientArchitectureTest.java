package io.lograft;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.fields;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTag;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import java.util.ServiceLoader;

/** What the packages of the client may use: {@code client → client.core, client.transport → proto}. */
@ArchTag("lint")
@AnalyzeClasses(packages = "io.lograft.client", importOptions = ImportOption.DoNotIncludeTests.class)
final class ClientArchitectureTest {

    @ArchTest
    static final ArchRule THE_CORE_IS_PURE = classes()
            .that()
            .resideInAPackage("io.lograft.client.core..")
            .should()
            .onlyDependOnClassesThat()
            .resideInAnyPackage(
                    "io.lograft.client.core..",
                    "io.lograft.client.assign",
                    "io.lograft.model",
                    "io.lograft.record",
                    "java.lang..",
                    "java.nio",
                    "java.util",
                    "java.util.function",
                    "java.util.stream",
                    "java.util.zip");

    @ArchTest
    static final ArchRule ASSIGNORS_ARE_PURE = classes()
            .that()
            .resideInAPackage("io.lograft.client.assign")
            .should()
            .onlyDependOnClassesThat()
            .resideInAnyPackage(
                    "io.lograft.client.assign",
                    "io.lograft.model",
                    "java.lang..",
                    "java.nio",
                    "java.nio.charset",
                    "java.util",
                    "java.util.function",
                    "java.util.stream");

    @ArchTest
    static final ArchRule THE_CORE_HAS_NO_CLOCK_AND_NO_THREADS = noClasses()
            .that()
            .resideInAPackage("io.lograft.client.core..")
            .should()
            .callMethod(System.class, "nanoTime")
            .orShould()
            .callMethod(System.class, "currentTimeMillis")
            .orShould()
            .dependOnClassesThat()
            .areAssignableTo(Thread.class);

    @ArchTest
    static final ArchRule THE_CORE_SHARES_NOTHING = fields().that()
            .areDeclaredInClassesThat()
            .resideInAPackage("io.lograft.client.core..")
            .should()
            .notHaveModifier(JavaModifier.VOLATILE);

    @ArchTest
    static final ArchRule TRANSPORT_KNOWS_ONLY_THE_CORE = classes()
            .that()
            .resideInAPackage("io.lograft.client.transport")
            .should()
            .onlyDependOnClassesThat()
            .resideInAnyPackage(
                    "io.lograft.client.transport",
                    "io.lograft.client.core..",
                    "io.lograft.model",
                    "io.lograft.record",
                    "io.lograft.wire",
                    "io.lograft.proto.v1",
                    "io.grpc..",
                    "io.lograft.client.tls",
                    "javax.net.ssl",
                    "org.slf4j",
                    "io.netty..",
                    "com.google.protobuf",
                    "java..");

    @ArchTest
    static final ArchRule GROUPS_STAND_ON_TRANSPORT = classes()
            .that()
            .resideInAPackage("io.lograft.client.transport.group")
            .should()
            .onlyDependOnClassesThat()
            .resideInAnyPackage(
                    "io.lograft.client.transport",
                    "io.lograft.client.transport.group",
                    "io.lograft.client.assign",
                    "io.lograft.client.core",
                    "io.lograft.client.core.fetch",
                    "io.lograft.client.core.group",
                    "io.lograft.client.core.produce",
                    "io.lograft.model",
                    "io.lograft.wire",
                    "io.lograft.proto.v1",
                    "io.grpc",
                    "com.google.protobuf",
                    "org.slf4j",
                    "java..");

    @ArchTest
    static final ArchRule WORKERS_STAND_ON_TRANSPORT = classes()
            .that()
            .resideInAPackage("io.lograft.client.transport.queue")
            .should()
            .onlyDependOnClassesThat()
            .resideInAnyPackage(
                    "io.lograft.client.transport..",
                    "io.lograft.client.core",
                    "io.lograft.client.core.queue",
                    "io.lograft.model",
                    "io.lograft.record",
                    "io.lograft.wire",
                    "io.lograft.proto.v1",
                    "io.grpc",
                    "com.google.protobuf",
                    "org.slf4j",
                    "java..");

    @ArchTest
    static final ArchRule THE_API_STANDS_ON_BOTH = classes()
            .that()
            .resideInAnyPackage(
                    "io.lograft.client",
                    "io.lograft.client.group",
                    "io.lograft.client.queue",
                    "io.lograft.client.reassign",
                    "io.lograft.client.storage")
            .should()
            .onlyDependOnClassesThat()
            .resideInAnyPackage(
                    "io.lograft.client",
                    "io.lograft.client.assign",
                    "io.lograft.client.group",
                    "io.lograft.client.queue",
                    "io.lograft.client.reassign",
                    "io.lograft.client.storage",
                    "io.lograft.client.serde",
                    "io.lograft.client.core..",
                    "io.lograft.client.transport..",
                    "io.lograft.client.tls",
                    "io.lograft.access",
                    "io.lograft.model",
                    "io.lograft.record",
                    "io.lograft.wire",
                    "io.lograft.proto.v1",
                    "io.grpc",
                    "com.google.protobuf",
                    "org.slf4j",
                    "io.micrometer..",
                    "io.opentelemetry..",
                    "java..");

    /** These hand out all others. Released signatures keep them in the package of the records and exceptions. */
    private static final String ENTRIES = "io[.]lograft[.]client[.](Lograft|Admin)([$].*)?";

    @ArchTest
    static final ArchRule ONLY_THE_ENTRIES_KNOW_QUEUES = noClasses()
            .that()
            .resideOutsideOfPackage("io.lograft.client.queue")
            .and()
            .haveNameNotMatching(ENTRIES)
            .should()
            .dependOnClassesThat()
            .resideInAPackage("io.lograft.client.queue");

    @ArchTest
    static final ArchRule QUEUES_DO_NOT_KNOW_THE_ENTRIES = noClasses()
            .that()
            .resideInAPackage("io.lograft.client.queue")
            .should()
            .dependOnClassesThat()
            .haveNameMatching(ENTRIES);

    @ArchTest
    static final ArchRule THE_COMMAND_LINE_IS_ON_TOP = noClasses()
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("io.lograft.cli..", "picocli..")
            .orShould()
            .callMethod(Class.class, "forName", String.class)
            .orShould()
            .callMethod(ServiceLoader.class, "load", Class.class);

    @ArchTest
    static final ArchRule MICROMETER_IS_OPTIONAL = noClasses()
            .that()
            .haveNameNotMatching(".*[.](LograftMetrics|MicrometerClientObserver).*")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("io.micrometer..");

    private static final String TRACING = ".*[.](LograftTracing|OpenTelemetryClientTracer|OpenTelemetryHeaders).*";

    @ArchTest
    static final ArchRule OPENTELEMETRY_IS_OPTIONAL = noClasses()
            .that()
            .haveNameNotMatching(TRACING)
            .should()
            .dependOnClassesThat()
            .haveNameMatching("io[.]opentelemetry[.].*|" + TRACING);

    @ArchTest
    static final ArchRule TYPED_VIEWS_STAND_ON_THE_API = classes()
            .that()
            .resideInAPackage("io.lograft.client.serde")
            .should()
            .onlyDependOnClassesThat()
            .resideInAnyPackage(
                    "io.lograft.client",
                    "io.lograft.client.serde",
                    "io.lograft.model",
                    "io.lograft.record",
                    "com.google.protobuf",
                    "java..");
}

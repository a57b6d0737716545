package io.lograft.cli;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTag;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import io.lograft.broker.WithoutTests;
import io.lograft.broker.report.Json;
import io.lograft.broker.service.policy.TopicPolicy;
import io.lograft.client.NewTopic;
import io.lograft.client.TopicSettingsDescription;
import io.lograft.client.queue.NewQueue;
import io.lograft.client.queue.QueueKeys;
import io.lograft.metadata.command.Feature;
import io.lograft.metadata.command.MetadataVersion;
import java.util.ServiceLoader;

/** What the packages of the command line may use: {@code cli → options → commands → broker-node → client → proto}. */
@ArchTag("lint")
@AnalyzeClasses(packages = "io.lograft.cli", importOptions = WithoutTests.class)
final class CliArchitectureTest {
    private static final String REPORT = "io.lograft.broker.report..";
    private static final String SCHEMA = "io.lograft.broker.schema..";
    private static final String SCHEMA_CLIENTS = "io.lograft.broker.app.[schema|schema.external]";
    private static final String DECODE = "io.lograft.broker.decode";
    private static final String TEXT = "io.lograft.broker.text";
    private static final DescribedPredicate<JavaClass> FEATURE = JavaClass.Predicates.equivalentTo(Feature.class);

    @ArchTest
    static final ArchRule NO_CLASS_IS_FOUND_BY_ITS_NAME = noClasses()
            .should()
            .callMethod(Class.class, "forName", String.class)
            .orShould()
            .callMethod(ServiceLoader.class, "load", Class.class);

    /** The others work on brokers, files and processes of this machine, or run the controller's planner. */
    @ArchTest
    static final ArchRule MOST_COMMANDS_DO_NOT_KNOW_THE_BROKER = noClasses()
            .that()
            .resideOutsideOfPackages(
                    "io.lograft.cli.broker..",
                    "io.lograft.cli.local",
                    "io.lograft.cli.log",
                    "io.lograft.cli.planning",
                    "io.lograft.cli.apply..", // Its own rules below are stricter.
                    "io.lograft.cli.migration.files")
            .and()
            .doNotBelongToAnyOf(CliExtension.class)
            .should()
            .dependOnClassesThat(JavaClass.Predicates.resideInAPackage("io.lograft.broker..")
                    .and(JavaClass.Predicates.resideOutsideOfPackages(
                            REPORT, TEXT, SCHEMA, SCHEMA_CLIENTS, DECODE, "io.lograft.broker.app.logging")));

    @ArchTest
    static final ArchRule COMMANDS_USE_THE_PUBLIC_API = classes()
            .that()
            .resideInAnyPackage(
                    "io.lograft.cli",
                    "io.lograft.cli.cluster",
                    "io.lograft.cli.consume",
                    "io.lograft.cli.diagnostics",
                    "io.lograft.cli.group",
                    "io.lograft.cli.metadata",
                    "io.lograft.cli.mirror",
                    "io.lograft.cli.produce",
                    "io.lograft.cli.profile",
                    "io.lograft.cli.queue",
                    "io.lograft.cli.reassign",
                    "io.lograft.cli.remote",
                    "io.lograft.cli.topic",
                    "io.lograft.cli.transaction")
            .and()
            .doNotBelongToAnyOf(CliExtension.class)
            .should()
            .onlyDependOnClassesThat(FEATURE.or(JavaClass.Predicates.resideInAnyPackage(
                    "io.lograft.cli..",
                    "io.lograft.options",
                    REPORT,
                    TEXT,
                    SCHEMA,
                    SCHEMA_CLIENTS,
                    DECODE,
                    "io.lograft.client",
                    "io.lograft.client.group",
                    "io.lograft.client.queue",
                    "io.lograft.client.reassign",
                    "io.lograft.client.storage",
                    "io.lograft.metadata.placement",
                    "io.lograft.metadata.setting",
                    "io.lograft.model",
                    "io.lograft.record",
                    "picocli",
                    "io.netty..", // To watch the process's own output.
                    "me.tongfei.progressbar",
                    "com.fasterxml.jackson.core..",
                    "java..")));

    /** Iceberg and its libraries belong to the module "options/tables/worker". */
    @ArchTest
    static final ArchRule THE_COMMANDS_FOR_TABLES_USE_THE_PUBLIC_API = classes()
            .that()
            .resideInAPackage("io.lograft.cli.table")
            .should()
            .onlyDependOnClassesThat()
            .resideInAnyPackage(
                    "io.lograft.cli",
                    "io.lograft.cli.table",
                    "io.lograft.cli.schema",
                    REPORT,
                    TEXT,
                    "io.lograft.client",
                    "io.lograft.client.group",
                    "io.lograft.model",
                    "picocli",
                    TEXT,
                    "com.fasterxml.jackson.databind..",
                    "java..");

    @ArchTest
    static final ArchRule APPLY_USES_THE_PUBLIC_API = classes()
            .that()
            .resideInAPackage("io.lograft.cli.apply")
            .should()
            .onlyDependOnClassesThat()
            .resideInAnyPackage(
                    "io.lograft.cli",
                    "io.lograft.cli.apply..",
                    "io.lograft.cli.topic",
                    REPORT,
                    SCHEMA,
                    SCHEMA_CLIENTS,
                    DECODE,
                    "io.lograft.access",
                    "io.lograft.client",
                    "io.lograft.client.group",
                    "io.lograft.client.queue",
                    "io.lograft.metadata.setting",
                    "io.lograft.model",
                    "picocli",
                    "java..");

    /** The planner checks with the brokers' own rules. Of the SDK it knows only the values that describe a request or settings. */
    private static final DescribedPredicate<JavaClass> RULES_AND_VALUES_OF_APPLY = JavaClass.Predicates.belongToAnyOf(
                    CliFailure.class,
                    Json.class,
                    NewQueue.class,
                    NewTopic.class,
                    QueueKeys.class,
                    TopicPolicy.class,
                    TopicSettingsDescription.class)
            .or(JavaClass.Predicates.resideInAnyPackage(
                    "io.lograft.cli.apply.model",
                    SCHEMA,
                    SCHEMA_CLIENTS,
                    "io.lograft.access",
                    "io.lograft.metadata.access",
                    "io.lograft.metadata.command",
                    "io.lograft.metadata.control",
                    "io.lograft.metadata.setting",
                    "io.lograft.model",
                    "java.lang..",
                    "java.math",
                    "java.util",
                    "java.util.function",
                    "java.util.regex",
                    "java.util.stream"));

    @ArchTest
    static final ArchRule THE_VALUES_OF_APPLY_ARE_PURE = classes()
            .that()
            .resideInAPackage("io.lograft.cli.apply.model")
            .should()
            .onlyDependOnClassesThat(RULES_AND_VALUES_OF_APPLY);

    @ArchTest
    static final ArchRule THE_PLANNER_OF_APPLY_IS_PURE = classes()
            .that()
            .resideInAPackage("io.lograft.cli.apply.plan")
            .should()
            .onlyDependOnClassesThat(
                    RULES_AND_VALUES_OF_APPLY.or(JavaClass.Predicates.resideInAPackage("io.lograft.cli.apply.plan")));

    @ArchTest
    static final ArchRule THE_FILES_OF_APPLY_KNOW_NO_CLUSTER = classes()
            .that()
            .resideInAPackage("io.lograft.cli.apply.file")
            .should()
            .onlyDependOnClassesThat(RULES_AND_VALUES_OF_APPLY.or(JavaClass.Predicates.resideInAnyPackage(
                    "io.lograft.cli", "io.lograft.cli.apply.file", REPORT, TEXT, "org.snakeyaml..", "java..")));

    @ArchTest
    static final ArchRule THE_LOAD_KNOWS_NO_COMMAND = classes()
            .that()
            .resideInAPackage("io.lograft.cli.load")
            .should()
            .onlyDependOnClassesThat()
            .resideInAnyPackage("io.lograft.cli.load", "io.lograft.client", "org.HdrHistogram", "java..");

    @ArchTest
    static final ArchRule TOOLS_OF_KAFKA_STAND_ON_THE_COMMANDS = classes()
            .that()
            .resideInAPackage("io.lograft.cli.kafka..")
            .should()
            .onlyDependOnClassesThat()
            .resideInAnyPackage(
                    "io.lograft.cli",
                    "io.lograft.cli.kafka..",
                    "io.lograft.cli.group",
                    "io.lograft.cli.perf",
                    "io.lograft.cli.reassign",
                    "io.lograft.cli.security",
                    "io.lograft.cli.topic",
                    "io.lograft.broker.app.logging",
                    REPORT,
                    TEXT,
                    "io.lograft.client",
                    "io.lograft.client.group",
                    "io.lograft.client.tls",
                    "io.lograft.model",
                    "io.lograft.record",
                    "org.apache.kafka..",
                    TEXT,
                    "com.fasterxml.jackson.databind..",
                    "javax.net.ssl",
                    "javax.security..",
                    "java..");

    @ArchTest
    static final ArchRule ONLY_KAFKAS_TOOLS_USE_ITS_LIBRARY = noClasses()
            .that()
            .resideOutsideOfPackage("io.lograft.cli.kafka..")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("org.apache.kafka..");

    @ArchTest
    static final ArchRule KAFKA_FILES_KNOW_NO_CLUSTER = classes()
            .that()
            .resideInAPackage("io.lograft.cli.migration.files")
            .should()
            .onlyDependOnClassesThat()
            .resideInAnyPackage(
                    "io.lograft.cli.migration.files",
                    "io.lograft.model",
                    "io.lograft.broker.log.directory",
                    "io.lograft.broker.log.io",
                    "io.lograft.broker.log.journal",
                    "io.lograft.record",
                    "io.lograft.record.legacy",
                    "java..");

    @ArchTest
    static final ArchRule THE_IMPORT_USES_THE_PUBLIC_API = classes()
            .that()
            .resideInAPackage("io.lograft.cli.migration")
            .should()
            .onlyDependOnClassesThat(FEATURE.or(JavaClass.Predicates.resideInAnyPackage(
                    "io.lograft.cli",
                    "io.lograft.cli.migration..",
                    REPORT,
                    TEXT,
                    "io.lograft.client",
                    "io.lograft.client.group",
                    "io.lograft.model",
                    "io.lograft.record",
                    "picocli",
                    "java..")));

    @ArchTest
    static final ArchRule THE_STEPS_OF_THE_CHART_USE_THE_PUBLIC_API = classes()
            .that()
            .resideInAPackage("io.lograft.cli.kubernetes")
            .should()
            .onlyDependOnClassesThat(JavaClass.Predicates.equivalentTo(MetadataVersion.class)
                    .or(JavaClass.Predicates.resideInAnyPackage(
                            "io.lograft.cli",
                            "io.lograft.cli.kubernetes",
                            "io.lograft.cli.reassign",
                            "io.lograft.cli.security",
                            REPORT,
                            TEXT,
                            "io.lograft.client",
                            "io.lograft.client.tls",
                            "io.lograft.model",
                            "picocli",
                            TEXT,
                            "com.fasterxml.jackson.databind..",
                            "javax.net.ssl",
                            "javax.security.auth.x500",
                            "java..")));

    @ArchTest
    static final ArchRule ONLY_THE_ISSUER_USES_BOUNCY_CASTLE = noClasses()
            .that()
            .doNotHaveSimpleName("CertificateIssuer")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("org.bouncycastle..");
}

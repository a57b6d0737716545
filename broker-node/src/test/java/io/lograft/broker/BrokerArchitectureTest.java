package io.lograft.broker;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.methods;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static io.lograft.broker.ImportRules.AWS_SDK;
import static io.lograft.broker.ImportRules.GRPC;
import static io.lograft.broker.ImportRules.LOCK_NOTES;
import static io.lograft.broker.ImportRules.LOGGER;
import static io.lograft.broker.ImportRules.MESSAGES;
import static io.lograft.broker.ImportRules.METADATA;
import static io.lograft.broker.ImportRules.PROTOBUF;
import static io.lograft.broker.ImportRules.RECORD;
import static io.lograft.broker.ImportRules.ROOT;
import static io.lograft.broker.ImportRules.WIRE;
import static io.lograft.broker.ImportRules.mayUseOnly;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaCall;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.properties.HasName;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import java.util.ServiceLoader;
import java.util.stream.Stream;

/** What the packages of the broker may use; new imports are refused by default. Those that clients reach are in {@link FrontArchitectureTest}. */
@AnalyzeClasses(packages = "io.lograft.broker", importOptions = ImportOption.DoNotIncludeTests.class)
final class BrokerArchitectureTest {

    @ArchTest
    static final ArchRule CONCURRENT_KNOWS_NO_DOMAIN = classes()
            .that()
            .resideInAPackage(ROOT + "concurrent")
            .should()
            .onlyDependOnClassesThat()
            .resideInAnyPackage(ROOT + "concurrent", "java..");

    @ArchTest
    static final ArchRule THE_REPLICA_IS_PURE = classes()
            .that()
            .resideInAPackage(ROOT + "replica")
            .should()
            .onlyDependOnClassesThat()
            .resideInAnyPackage(
                    ROOT + "replica",
                    ROOT + "invariant",
                    ROOT + "log.state",
                    ROOT + "transaction",
                    "io.lograft.model",
                    "io.lograft.record",
                    "java.lang..",
                    "java.util",
                    "java.util.function");

    @ArchTest
    static final ArchRule CHECKS_OF_BATCHES_ARE_PURE = classes()
            .that()
            .resideInAPackage(ROOT + "validation")
            .should()
            .onlyDependOnClassesThat()
            .resideInAnyPackage(
                    ROOT + "validation",
                    "io.lograft.broker.log.config",
                    ROOT + "transaction",
                    "io.lograft.model",
                    "io.lograft.metadata.setting",
                    RECORD,
                    "java.lang..",
                    "java.nio",
                    "java.util",
                    "java.util.function");

    @ArchTest
    static final ArchRule LIVENESS_IS_PURE = classes()
            .that()
            .haveFullyQualifiedName(ROOT + "controller.BrokerLiveness")
            .should()
            .onlyDependOnClassesThat()
            .resideInAnyPackage(
                    ROOT + "controller",
                    "io.lograft.model",
                    "io.lograft.metadata.command",
                    "io.lograft.metadata.image",
                    "java.lang..",
                    "java.util");

    @ArchTest
    static final ArchRule LOGS = mayUseOnly(
            "log",
            ROOT + "invariant",
            ROOT + "log.compact",
            ROOT + "log.config",
            ROOT + "log.io",
            ROOT + "log.retention",
            ROOT + "log.state",
            RECORD);

    @ArchTest
    static final ArchRule COMPACTED_LOGS = mayUseOnly("log.compact", ROOT + "log.config", ROOT + "log.state", RECORD);

    @ArchTest
    static final ArchRule SETTINGS_OF_LOGS = mayUseOnly("log.config", ROOT + "budget");

    @ArchTest
    static final ArchRule FILES = mayUseOnly("log.io");

    @ArchTest
    static final ArchRule MOVED_LOGS = mayUseOnly("log.move", ROOT + "log", ROOT + "log.io");

    @ArchTest
    static final ArchRule AGED_LOGS = mayUseOnly("log.retention", ROOT + "log.config");

    @ArchTest
    static final ArchRule WHAT_FOLLOWS_FROM_BATCHES = mayUseOnly("log.state", RECORD);

    @ArchTest
    static final ArchRule REPLICA_RUNTIME = mayUseOnly(
            "replica.runtime",
            ROOT + "remote",
            "io.lograft.metadata.command",
            ROOT + "concurrent",
            ROOT + "log",
            ROOT + "log.compact",
            ROOT + "log.config",
            ROOT + "log.io",
            ROOT + "log.retention",
            ROOT + "log.state",
            ROOT + "metrics",
            ROOT + "validation",
            ROOT + "replica",
            ROOT + "statemachine",
            ROOT + "transaction",
            ROOT + "replica.transport",
            WIRE,
            RECORD,
            MESSAGES,
            PROTOBUF,
            LOGGER);

    @ArchTest
    static final ArchRule OBJECT_STORES = mayUseOnly("remote.store", LOGGER);

    @ArchTest
    static final ArchRule S3 = mayUseOnly(
            "remote.s3", ROOT + "remote.store", AWS_SDK, "com.google.gson", "javax.net.ssl", "javax.xml.stream");

    @ArchTest
    static final ArchRule ONLY_ONE_PACKAGE_KNOWS_THE_AWS_SDK = noClasses()
            .that()
            .resideOutsideOfPackage(ROOT + "remote.s3")
            .should()
            .dependOnClassesThat()
            .resideInAPackage(AWS_SDK);

    /** The SDK's searches end at the cloud's metadata address. A client that {@code create()} returns uses them. */
    @ArchTest
    static final ArchRule NOTHING_SEARCHES_FOR_CREDENTIALS_OR_A_REGION = noClasses()
            .should()
            .dependOnClassesThat()
            .haveNameMatching("software\\.amazon\\..*(DefaultCredentialsProvider|ProviderChain|RegionProvider).*")
            .orShould()
            .callMethodWhere(DescribedPredicate.describe(
                    "builds a client of the AWS SDK outside of AwsClients",
                    call -> call.getTargetOwner().getName().matches("software\\.amazon\\..*Client")
                            && call.getName().matches("create|builder")
                            && (call.getName().equals("create")
                                    || !call.getOriginOwner().getSimpleName().equals("AwsClients"))));

    @ArchTest
    static final ArchRule REMOTE_FORMATS =
            mayUseOnly("remote.format", ROOT + "log.state", ROOT + "remote.store", METADATA, RECORD);

    @ArchTest
    static final ArchRule REMOTE_LOGS = mayUseOnly(
            "remote",
            ROOT + "invariant",
            ROOT + "log.compact",
            ROOT + "log.config",
            ROOT + "log.retention",
            ROOT + "remote.format",
            ROOT + "remote.store",
            METADATA);

    @ArchTest
    static final ArchRule UPLOADS = mayUseOnly(
            "remote.runtime",
            ROOT + "concurrent",
            ROOT + "log",
            ROOT + "log.config",
            ROOT + "log.state",
            ROOT + "remote",
            ROOT + "remote.format",
            ROOT + "remote.store",
            ROOT + "replica.runtime",
            ROOT + "statemachine",
            METADATA,
            RECORD,
            LOGGER);

    @ArchTest
    static final ArchRule REMOTE_READS = mayUseOnly(
            "remote.read",
            ROOT + "concurrent",
            ROOT + "log",
            ROOT + "log.state",
            ROOT + "remote.format",
            ROOT + "remote.store",
            ROOT + "replica.runtime",
            ROOT + "service.offset",
            ROOT + "service.read",
            RECORD,
            LOGGER);

    @ArchTest
    static final ArchRule INSPECTION_OF_REMOTE_STORAGE = mayUseOnly(
            "remote.inspect",
            ROOT + "remote.backup",
            ROOT + "concurrent",
            ROOT + "log.config",
            ROOT + "log.state",
            ROOT + "remote.format",
            ROOT + "remote.runtime",
            ROOT + "remote.store",
            ROOT + "service",
            METADATA,
            WIRE,
            MESSAGES,
            PROTOBUF);

    @ArchTest
    static final ArchRule BACKUPS = mayUseOnly(
            "remote.backup", ROOT + "concurrent", ROOT + "remote.format", ROOT + "remote.store", METADATA, LOGGER);

    @ArchTest
    static final ArchRule RESTORES = mayUseOnly(
            "remote.restore",
            ROOT + "concurrent",
            ROOT + "coordinator",
            ROOT + "log.config",
            ROOT + "queue",
            ROOT + "remote.format",
            ROOT + "remote.store",
            ROOT + "service",
            "io.lograft.access",
            METADATA,
            RECORD,
            WIRE,
            MESSAGES,
            GRPC,
            PROTOBUF,
            LOGGER);

    @ArchTest
    static final ArchRule INVARIANTS = mayUseOnly("invariant");

    @ArchTest
    static final ArchRule MACHINES = mayUseOnly("statemachine");

    @ArchTest
    static final ArchRule HOSTS = mayUseOnly(
            "host",
            ROOT + "cluster",
            ROOT + "concurrent",
            ROOT + "host.life",
            ROOT + "log",
            ROOT + "log.config",
            ROOT + "log.io",
            ROOT + "log.move",
            ROOT + "log.state",
            ROOT + "statemachine",
            ROOT + "replica",
            ROOT + "replica.runtime",
            ROOT + "service",
            METADATA,
            LOGGER);

    @ArchTest
    static final ArchRule LIVES_AND_SESSIONS_ARE_PURE = classes()
            .that()
            .resideInAnyPackage(ROOT + "host.life", ROOT + "cluster.session")
            .should()
            .onlyDependOnClassesThat(JavaClass.Predicates.resideInAnyPackage(
                            ROOT + "host.life",
                            ROOT + "cluster.session",
                            ROOT + "replica",
                            "io.lograft.model",
                            "io.lograft.metadata.command",
                            "io.lograft.metadata.image",
                            "java.lang..",
                            "java.util",
                            "java.util.function",
                            "java.util.stream")
                    .or(JavaClass.Predicates.simpleName("ReplicaSpec")));

    @ArchTest
    static final ArchRule COMPACTION = mayUseOnly(
            "replica.compaction",
            ROOT + "concurrent",
            ROOT + "log",
            ROOT + "log.compact",
            ROOT + "log.io",
            ROOT + "metrics",
            ROOT + "replica.runtime",
            LOGGER);

    @ArchTest
    static final ArchRule REPLICA_TRANSPORT = mayUseOnly(
            "replica.transport",
            ROOT + "concurrent",
            ROOT + "replica",
            ROOT + "transport",
            WIRE,
            RECORD,
            MESSAGES,
            GRPC,
            "io.netty.buffer",
            "io.netty.util",
            PROTOBUF,
            LOCK_NOTES,
            LOGGER);

    @ArchTest
    static final ArchRule BUDGETS =
            mayUseOnly("budget", ROOT + "access", "io.lograft.access", "io.lograft.metadata.setting", LOGGER);

    @ArchTest
    static final ArchRule TRANSPORT = mayUseOnly(
            "transport",
            ROOT + "usage",
            ROOT + "budget",
            PROTOBUF,
            ROOT + "access",
            ROOT + "access.login",
            "io.lograft.client.tls",
            "io.lograft.client.transport",
            "javax.net.ssl",
            WIRE,
            MESSAGES,
            GRPC,
            "org.slf4j",
            "io.netty..");

    @ArchTest
    static final ArchRule METRICS = mayUseOnly("metrics", GRPC, "io.micrometer..");

    @ArchTest
    static final ArchRule USAGE = mayUseOnly("usage", ROOT + "metrics", WIRE);

    @ArchTest
    static final ArchRule HTTP = mayUseOnly(
            "http",
            ROOT + "access",
            ROOT + "access.login",
            ROOT + "concurrent",
            ROOT + "transport",
            "io.lograft.access",
            ROOT + "budget",
            "io.netty..",
            "javax.net.ssl",
            LOGGER);

    @ArchTest
    static final ArchRule CLUSTER = mayUseOnly(
            "cluster",
            ROOT + "cluster.session",
            ROOT + "statemachine",
            ROOT + "concurrent",
            ROOT + "log",
            ROOT + "log.config",
            ROOT + "validation",
            ROOT + "replica",
            ROOT + "replica.runtime",
            ROOT + "metrics",
            ROOT + "transport",
            METADATA,
            WIRE,
            MESSAGES,
            GRPC,
            PROTOBUF,
            LOGGER);

    @ArchTest
    static final ArchRule CONTROLLER = mayUseOnly(
            "controller", ROOT + "concurrent", ROOT + "transport", METADATA, WIRE, MESSAGES, GRPC, PROTOBUF, LOGGER);

    @ArchTest
    static final ArchRule DECISIONS_OF_THE_CONTROLLER_ARE_PURE = classes()
            .that()
            .haveNameMatching(".*controller\\.(VoterRules|VoterWatch|LeaderReturn)(\\$.*)?")
            .should()
            .onlyDependOnClassesThat()
            .resideInAnyPackage(
                    ROOT + "controller",
                    "io.lograft.model",
                    "io.lograft.metadata.command",
                    "io.lograft.metadata.control",
                    "io.lograft.metadata.image",
                    "io.lograft.metadata.ratis",
                    "java.lang..",
                    "java.util",
                    "java.util.function",
                    "java.util.stream");

    @ArchTest
    static final ArchRule GROUPS_ARE_PURE = classes()
            .that()
            .resideInAnyPackage(
                    ROOT + "group",
                    ROOT + "group.classic",
                    ROOT + "group.consumer",
                    ROOT + "group.share",
                    ROOT + "group.assign")
            .should()
            .onlyDependOnClassesThat()
            .resideInAnyPackage(
                    ROOT + "group",
                    ROOT + "group.classic",
                    ROOT + "group.consumer",
                    ROOT + "group.share",
                    ROOT + "group.assign",
                    "io.lograft.model",
                    "com.google.re2j",
                    "java.lang..",
                    "java.nio",
                    "java.nio.charset",
                    "java.util",
                    "java.util.function",
                    "java.util.stream");

    @ArchTest
    static final ArchRule GROUP_RUNTIME = mayUseOnly(
            "group.runtime",
            ROOT + "concurrent",
            ROOT + "coordinator",
            ROOT + "group",
            ROOT + "replica.runtime",
            METADATA,
            WIRE,
            MESSAGES,
            PROTOBUF);

    @ArchTest
    static final ArchRule COORDINATORS = mayUseOnly(
            "coordinator",
            ROOT + "concurrent",
            ROOT + "log",
            ROOT + "replica",
            ROOT + "replica.runtime",
            METADATA,
            RECORD,
            PROTOBUF,
            LOGGER);

    @ArchTest
    static final ArchRule TRANSACTIONS_ARE_PURE = classes()
            .that()
            .resideInAPackage(ROOT + "transaction")
            .should()
            .onlyDependOnClassesThat()
            .resideInAnyPackage(
                    ROOT + "transaction",
                    "io.lograft.model",
                    RECORD,
                    "java.lang..",
                    "java.nio.charset",
                    "java.util",
                    "java.util.function",
                    "java.util.stream");

    @ArchTest
    static final ArchRule TRANSACTION_COORDINATORS = mayUseOnly(
            "transaction.runtime",
            ROOT + "concurrent",
            ROOT + "coordinator",
            ROOT + "group",
            ROOT + "group.runtime",
            ROOT + "replica",
            ROOT + "replica.runtime",
            ROOT + "transaction",
            METADATA,
            WIRE,
            RECORD,
            MESSAGES,
            GRPC,
            PROTOBUF,
            LOGGER);

    @ArchTest
    static final ArchRule QUEUES_ARE_PURE = classes()
            .that()
            .resideInAnyPackage(ROOT + "queue", ROOT + "queue.redrive")
            .should()
            .onlyDependOnClassesThat()
            .resideInAnyPackage(
                    ROOT + "queue",
                    ROOT + "queue.redrive",
                    ROOT + "invariant",
                    "io.lograft.model",
                    RECORD,
                    "java.lang..",
                    "java.nio",
                    "java.nio.charset",
                    "java.util",
                    "java.util.function",
                    "java.util.regex",
                    "java.util.stream",
                    "java.time");

    /** A queue parses dates, but gets the present time as an argument. */
    @ArchTest
    static final ArchRule QUEUES_READ_NO_CLOCK = noClasses()
            .that()
            .resideInAnyPackage(ROOT + "queue", ROOT + "queue.redrive")
            .should()
            .callMethodWhere(JavaCall.Predicates.target(
                    HasName.Predicates.nameMatching("now|system(UTC|DefaultZone|Default)?")));

    @ArchTest
    static final ArchRule THE_STORE_OF_QUEUES =
            mayUseOnly("queue.store", ROOT + "coordinator", ROOT + "queue", WIRE, MESSAGES, PROTOBUF);

    @ArchTest
    static final ArchRule QUEUE_RUNTIME = mayUseOnly(
            "queue.runtime",
            ROOT + "concurrent",
            ROOT + "coordinator",
            ROOT + "log",
            ROOT + "metrics",
            ROOT + "queue",
            ROOT + "queue.redrive",
            ROOT + "queue.store",
            ROOT + "replica",
            ROOT + "replica.runtime",
            ROOT + "replica.transport",
            ROOT + "service",
            ROOT + "service.offset",
            ROOT + "service.read",
            METADATA,
            WIRE,
            RECORD,
            MESSAGES,
            GRPC,
            PROTOBUF,
            LOGGER);

    @ArchTest
    static final ArchRule MIRRORS_ARE_PURE = mayUseOnly(
            "mirror",
            ROOT + "group",
            "io.lograft.access",
            "io.lograft.record.legacy",
            "com.google.re2j",
            METADATA,
            RECORD);

    @ArchTest
    static final ArchRule MIRROR_RUNTIME = mayUseOnly(
            "mirror.runtime",
            ROOT + "concurrent",
            ROOT + "coordinator",
            ROOT + "log",
            ROOT + "log.compact",
            ROOT + "metrics",
            ROOT + "mirror",
            ROOT + "replica",
            ROOT + "replica.runtime",
            ROOT + "report",
            ROOT + "service",
            ROOT + "service.read",
            ROOT + "validation",
            "io.lograft.access",
            METADATA,
            WIRE,
            RECORD,
            MESSAGES,
            GRPC,
            PROTOBUF,
            LOGGER);

    @ArchTest
    static final ArchRule DUMPS = mayUseOnly(
            "dump",
            ROOT + "dump.format",
            ROOT + "remote.format",
            ROOT + "remote.store",
            "io.lograft.metadata.command",
            ROOT + "group",
            ROOT + "group.runtime",
            ROOT + "log.io",
            ROOT + "log.state",
            ROOT + "queue",
            ROOT + "report",
            "io.lograft.metadata.ratis",
            MESSAGES,
            RECORD,
            PROTOBUF);

    @ArchTest
    static final ArchRule THE_FORM_OF_DUMPS_IS_PURE = classes()
            .that()
            .resideInAPackage(ROOT + "dump.format")
            .should()
            .onlyDependOnClassesThat()
            .resideInAnyPackage(
                    ROOT + "dump.format",
                    ROOT + "group",
                    "io.lograft.model",
                    RECORD,
                    "java.lang..",
                    "java.nio",
                    "java.nio.charset",
                    "java.util",
                    "java.util.stream");

    @ArchTest
    static final ArchRule CONFIGURATION = mayUseOnly(
            "app.config",
            ROOT + "remote.store",
            ROOT + "report",
            ROOT + "app.schema",
            ROOT + "schema",
            ROOT + "kafka.security",
            ROOT + "budget",
            ROOT + "access",
            ROOT + "access.login",
            ROOT + "controller",
            "io.lograft.access",
            ROOT + "group",
            ROOT + "transaction",
            ROOT + "log.config",
            ROOT + "validation",
            RECORD,
            METADATA);

    @ArchTest
    static final ArchRule REPORTS_KNOW_ONLY_THE_SDK = mayUseOnly(
            "report",
            "io.lograft.client",
            "io.lograft.client.group",
            "io.lograft.client.queue",
            "io.lograft.access",
            "io.lograft.metadata.setting",
            "com.google.gson.stream");

    @ArchTest
    static final ArchRule SCHEMAS = mayUseOnly(
            "schema",
            "io.lograft.client",
            RECORD,
            "com.google.gson..",
            "com.google.protobuf..",
            "com.google.type",
            "com.squareup.wire..",
            "org.apache.avro");

    @ArchTest
    static final ArchRule THE_REGISTRY =
            mayUseOnly("app.schema", ROOT + "schema", "io.lograft.client.tls", "javax.net.ssl");

    @ArchTest
    static final ArchRule THE_PROCESS = mayUseOnly(
            "app.process",
            ROOT + "app.config",
            ROOT + "budget",
            ROOT + "concurrent",
            ROOT + "log.io",
            "com.sun.management",
            LOGGER);

    @ArchTest
    static final ArchRule LOGGING = mayUseOnly("app.logging", ROOT + "report", "ch.qos.logback..", "io.grpc", LOGGER);

    @ArchTest
    static final ArchRule DIRECTORIES = wiringStandsOn("disk", "config", "process");

    @ArchTest
    static final ArchRule WIRING_OF_REMOTE_STORAGE = wiringStandsOn("remote", "config", "member");

    @ArchTest
    static final ArchRule THE_MEMBER = wiringStandsOn("member", "config");

    @ArchTest
    static final ArchRule WIRING_OF_SECURITY =
            wiringStandsOn("security", "config", "disk", "logging", "process", "member");

    @ArchTest
    static final ArchRule WIRING_OF_SERVICES = wiringStandsOn("services", "config", "process", "member");

    @ArchTest
    static final ArchRule LISTENERS =
            wiringStandsOn("listeners", "config", "process", "member", "security", "services");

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
    static final ArchRule RATIS_AND_ROCKSDB_STAY_IN_THEIR_MODULE =
            noClasses().should().dependOnClassesThat().resideInAnyPackage("org.apache.ratis..", "org.rocksdb..");

    @ArchTest
    static final ArchRule ONLY_THE_STORE_AND_THE_WIRING_TOUCH_FILES = noClasses()
            .that()
            .resideOutsideOfPackages(ROOT + "log.io", ROOT + "remote.store", ROOT + "remote.s3", ROOT + "app..")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("java.nio.file..");

    @ArchTest
    static final ArchRule NOBODY_SLEEPS = noClasses()
            .that()
            .resideOutsideOfPackages(ROOT + "app..", ROOT + "controller")
            .should()
            .callMethod(Thread.class, "sleep", long.class);

    @ArchTest
    static final ArchRule GETTERS_ARE_NOT_CALLED_GET = methods()
            .that()
            .areDeclaredInClassesThat()
            .resideInAPackage("io.lograft.broker..")
            .and()
            .areDeclaredInClassesThat()
            .areNotAssignableTo("io.grpc.ServerCall")
            .and()
            .areDeclaredInClassesThat()
            .areNotAssignableTo("javax.net.ssl.KeyManager")
            .and()
            .areDeclaredInClassesThat()
            .areNotAssignableTo("ch.qos.logback.core.rolling.RollingPolicy")
            .and()
            .arePublic()
            .should()
            .haveNameNotMatching("get[A-Z].*");

    /** A package that wires may use all parts of the broker, but only these other packages of the wiring. */
    private static ArchRule wiringStandsOn(String name, String... below) {
        String[] allowed = Stream.concat(Stream.of(name), Stream.of(below))
                .map(part -> ROOT + "app." + part)
                .toArray(String[]::new);
        return classes()
                .that()
                .resideInAPackage(ROOT + "app." + name)
                .should()
                .onlyDependOnClassesThat(JavaClass.Predicates.resideOutsideOfPackage(ROOT + "app..")
                        .or(JavaClass.Predicates.resideInAnyPackage(allowed)));
    }
}

package io.lograft.broker;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static io.lograft.broker.ImportRules.GRPC;
import static io.lograft.broker.ImportRules.LOCK_NOTES;
import static io.lograft.broker.ImportRules.LOGGER;
import static io.lograft.broker.ImportRules.MESSAGES;
import static io.lograft.broker.ImportRules.METADATA;
import static io.lograft.broker.ImportRules.PROTOBUF;
import static io.lograft.broker.ImportRules.RECORD;
import static io.lograft.broker.ImportRules.ROOT;
import static io.lograft.broker.ImportRules.WIRE;
import static io.lograft.broker.ImportRules.kafkaMayUseOnly;
import static io.lograft.broker.ImportRules.mayUseOnly;

import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;

/** What requests mean stands by itself; the gRPC API and Kafka's protocol are in front of it and know nothing of each other. */
@AnalyzeClasses(packages = "io.lograft.broker", importOptions = ImportOption.DoNotIncludeTests.class)
final class FrontArchitectureTest {
    @ArchTest
    static final ArchRule MEANINGS_OF_REQUESTS = mayUseOnly(
            "service",
            ROOT + "queue",
            ROOT + "access",
            "io.lograft.access",
            ROOT + "concurrent",
            ROOT + "coordinator",
            ROOT + "group",
            ROOT + "group.runtime",
            ROOT + "log.state",
            ROOT + "transaction",
            ROOT + "transaction.runtime",
            ROOT + "validation",
            ROOT + "metrics",
            ROOT + "log.state",
            ROOT + "log",
            ROOT + "replica",
            ROOT + "replica.runtime",
            ROOT + "replica.transport",
            METADATA,
            RECORD,
            LOCK_NOTES,
            LOGGER);

    @ArchTest
    static final ArchRule FRONTS_REACH_REPLICAS_THROUGH_SERVICES = noClasses()
            .that()
            .resideInAnyPackage(ROOT + "api..", ROOT + "kafka..")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage(ROOT + "log..", ROOT + "replica.runtime..");

    @ArchTest
    static final ArchRule READS = mayUseOnly(
            "service.read",
            ROOT + "log",
            ROOT + "log.state",
            ROOT + "metrics",
            ROOT + "replica",
            ROOT + "replica.runtime",
            ROOT + "service",
            ROOT + "service.offset",
            RECORD);

    @ArchTest
    static final ArchRule OFFSETS = mayUseOnly(
            "service.offset",
            ROOT + "log",
            ROOT + "log.state",
            ROOT + "replica",
            ROOT + "replica.runtime",
            ROOT + "service",
            RECORD);

    @ArchTest
    static final ArchRule THE_QUORUM_AS_CLIENTS_SEE_IT = mayUseOnly("service.quorum", METADATA);

    @ArchTest
    static final ArchRule WHAT_ALL_SERVICES_SHARE =
            mayUseOnly("api", ROOT + "access", ROOT + "service", METADATA, WIRE, MESSAGES);

    @ArchTest
    static final ArchRule PRODUCED_BATCHES = mayUseOnly(
            "api.produce",
            ROOT + "budget",
            ROOT + "transaction",
            ROOT + "access",
            ROOT + "transport",
            ROOT + "api",
            ROOT + "concurrent",
            ROOT + "replica",
            ROOT + "replica.transport",
            ROOT + "service",
            METADATA,
            WIRE,
            RECORD,
            MESSAGES,
            GRPC,
            PROTOBUF,
            "org.slf4j",
            LOCK_NOTES);

    @ArchTest
    static final ArchRule FETCHED_RECORDS = mayUseOnly(
            "api.fetch",
            ROOT + "access",
            ROOT + "transport",
            ROOT + "api",
            ROOT + "concurrent",
            ROOT + "metrics",
            ROOT + "replica",
            ROOT + "service",
            ROOT + "replica.transport",
            ROOT + "service.read",
            WIRE,
            MESSAGES,
            GRPC,
            PROTOBUF);

    @ArchTest
    static final ArchRule METADATA_FOR_CLIENTS = mayUseOnly(
            "api.metadata",
            ROOT + "monitoring",
            "io.lograft.access",
            ROOT + "api",
            ROOT + "concurrent",
            ROOT + "service",
            METADATA,
            WIRE,
            MESSAGES,
            GRPC);

    @ArchTest
    static final ArchRule ADMINISTRATION = mayUseOnly(
            "api.admin",
            ROOT + "api",
            ROOT + "api.quorum",
            ROOT + "service",
            METADATA,
            WIRE,
            MESSAGES,
            GRPC,
            PROTOBUF,
            LOGGER);

    @ArchTest
    static final ArchRule LEADERSHIP = mayUseOnly(
            "api.leadership",
            ROOT + "api",
            ROOT + "api.admin",
            ROOT + "service",
            METADATA,
            WIRE,
            MESSAGES,
            GRPC,
            LOGGER);

    @ArchTest
    static final ArchRule LOG_DIRECTORIES =
            mayUseOnly("api.storage", ROOT + "api", ROOT + "service", METADATA, WIRE, MESSAGES, GRPC);

    @ArchTest
    static final ArchRule SERVICE_OF_REMOTE_STORAGE = mayUseOnly(
            "api.remote",
            ROOT + "api.operations",
            ROOT + "concurrent",
            ROOT + "remote.inspect",
            ROOT + "remote.runtime",
            ROOT + "remote.store",
            ROOT + "service",
            METADATA,
            WIRE,
            MESSAGES,
            GRPC,
            PROTOBUF);

    @ArchTest
    static final ArchRule DELETION_OF_RECORDS = mayUseOnly(
            "api.deletion", ROOT + "api", ROOT + "api.admin", ROOT + "service", METADATA, WIRE, MESSAGES, GRPC, LOGGER);

    @ArchTest
    static final ArchRule OFFSET_ANSWERS = mayUseOnly(
            "api.offsets",
            ROOT + "access",
            ROOT + "transport",
            ROOT + "api",
            ROOT + "api.metadata",
            ROOT + "service",
            ROOT + "service.offset",
            WIRE,
            MESSAGES);

    @ArchTest
    static final ArchRule QUORUM_SERVICES =
            mayUseOnly("api.quorum", ROOT + "service.quorum", METADATA, WIRE, MESSAGES, GRPC, PROTOBUF);

    @ArchTest
    static final ArchRule TRANSACTION_SERVICE = mayUseOnly(
            "api.transaction",
            "io.lograft.access",
            ROOT + "access",
            ROOT + "transport",
            ROOT + "api",
            ROOT + "api.group",
            ROOT + "service",
            ROOT + "coordinator",
            ROOT + "group",
            ROOT + "transaction",
            METADATA,
            WIRE,
            RECORD,
            MESSAGES,
            GRPC,
            PROTOBUF);

    @ArchTest
    static final ArchRule QUEUE_SERVICE = mayUseOnly(
            "api.queue",
            ROOT + "access",
            "io.lograft.access",
            ROOT + "coordinator",
            ROOT + "queue.redrive",
            ROOT + "queue.runtime",
            ROOT + "transport",
            ROOT + "api",
            ROOT + "concurrent",
            ROOT + "service",
            ROOT + "group",
            ROOT + "queue",
            METADATA,
            WIRE,
            MESSAGES,
            GRPC,
            PROTOBUF,
            LOGGER);

    @ArchTest
    static final ArchRule GROUP_SERVICE = mayUseOnly(
            "api.group",
            ROOT + "access",
            ROOT + "transport",
            ROOT + "api",
            ROOT + "service",
            ROOT + "coordinator",
            ROOT + "group",
            ROOT + "group.runtime",
            METADATA,
            WIRE,
            MESSAGES,
            GRPC,
            PROTOBUF);

    @ArchTest
    static final ArchRule MIRROR_SERVICE = mayUseOnly(
            "api.mirror",
            ROOT + "access",
            ROOT + "mirror",
            ROOT + "mirror.runtime",
            ROOT + "service",
            ROOT + "transport",
            METADATA,
            WIRE,
            MESSAGES,
            GRPC,
            LOGGER);

    @ArchTest
    static final ArchRule RESTORE_SERVICE = mayUseOnly(
            "api.restore",
            ROOT + "access",
            ROOT + "remote.restore",
            ROOT + "service",
            ROOT + "transport",
            "io.lograft.access",
            METADATA,
            WIRE,
            MESSAGES,
            GRPC,
            PROTOBUF,
            LOGGER);

    @ArchTest
    static final ArchRule KAFKA_AS_A_SOURCE = kafkaMayUseOnly(
            "kafka.source",
            ROOT + "kafka.security",
            ROOT + "mirror",
            "io.lograft.access",
            "org.apache.kafka.clients..",
            "org.apache.kafka.common..");

    @ArchTest
    static final ArchRule KAFKAS_PROTOCOL = kafkaMayUseOnly(
            "kafka",
            ROOT + "budget",
            ROOT + "access",
            ROOT + "access.login",
            ROOT + "concurrent",
            ROOT + "kafka.admin",
            ROOT + "kafka.cluster",
            ROOT + "kafka.connection",
            ROOT + "kafka.fetch",
            ROOT + "kafka.group",
            ROOT + "kafka.mapping",
            ROOT + "kafka.produce",
            ROOT + "kafka.security",
            ROOT + "kafka.share",
            ROOT + "kafka.transaction",
            ROOT + "metrics",
            ROOT + "service",
            ROOT + "service.read",
            ROOT + "service.offset",
            ROOT + "service.quorum",
            ROOT + "transport",
            "io.netty..");

    @ArchTest
    static final ArchRule KAFKAS_CONNECTIONS = kafkaMayUseOnly(
            "kafka.connection",
            ROOT + "usage",
            ROOT + "access",
            ROOT + "access.login",
            ROOT + "budget",
            ROOT + "concurrent",
            ROOT + "kafka.mapping",
            ROOT + "service",
            ROOT + "transport",
            "io.lograft.access",
            "io.netty..",
            "javax.net.ssl",
            LOGGER);

    @ArchTest
    static final ArchRule KAFKAS_TERMS = kafkaMayUseOnly(
            "kafka.mapping", ROOT + "group", ROOT + "service", ROOT + "transaction", "io.lograft.access");

    @ArchTest
    static final ArchRule KAFKAS_SECURITY = kafkaMayUseOnly(
            "kafka.security",
            ROOT + "access",
            ROOT + "access.login",
            ROOT + "kafka.connection",
            ROOT + "kafka.mapping",
            ROOT + "service",
            "io.lograft.access",
            "org.apache.kafka.common.acl",
            "org.apache.kafka.common.errors",
            "org.apache.kafka.common.quota",
            "org.apache.kafka.common.requests",
            "org.apache.kafka.common.resource",
            "org.apache.kafka.common.security.ssl");

    @ArchTest
    static final ArchRule KAFKAS_PRODUCERS = kafkaMayUseOnly(
            "kafka.produce",
            ROOT + "access",
            ROOT + "kafka.connection",
            ROOT + "kafka.mapping",
            ROOT + "kafka.security",
            ROOT + "kafka.transaction",
            ROOT + "replica",
            ROOT + "service",
            ROOT + "transaction",
            "io.lograft.access",
            RECORD);

    @ArchTest
    static final ArchRule KAFKAS_TRANSACTIONS = kafkaMayUseOnly(
            "kafka.transaction",
            ROOT + "access",
            ROOT + "group",
            ROOT + "kafka.connection",
            ROOT + "kafka.mapping",
            ROOT + "service",
            ROOT + "transaction",
            "io.lograft.access",
            RECORD,
            LOGGER);

    @ArchTest
    static final ArchRule KAFKAS_FETCHES = kafkaMayUseOnly(
            "kafka.fetch",
            ROOT + "access",
            ROOT + "budget",
            ROOT + "concurrent",
            ROOT + "kafka.connection",
            ROOT + "kafka.mapping",
            ROOT + "kafka.security",
            ROOT + "metrics",
            ROOT + "replica",
            ROOT + "service",
            ROOT + "service.read",
            ROOT + "service.offset",
            "io.lograft.access",
            RECORD);

    @ArchTest
    static final ArchRule KAFKAS_GROUPS = kafkaMayUseOnly(
            "kafka.group",
            ROOT + "coordinator",
            ROOT + "access",
            ROOT + "group",
            ROOT + "kafka.connection",
            ROOT + "kafka.mapping",
            ROOT + "kafka.transaction",
            ROOT + "service");

    @ArchTest
    static final ArchRule KAFKAS_SHARE_GROUPS = kafkaMayUseOnly(
            "kafka.share",
            ROOT + "access",
            ROOT + "budget",
            ROOT + "group",
            ROOT + "kafka.connection",
            ROOT + "kafka.fetch",
            ROOT + "kafka.mapping",
            ROOT + "metrics",
            ROOT + "queue",
            ROOT + "service",
            "io.lograft.access");

    @ArchTest
    static final ArchRule KAFKAS_ADMINISTRATION = kafkaMayUseOnly(
            "kafka.admin",
            ROOT + "access",
            ROOT + "kafka.connection",
            ROOT + "kafka.mapping",
            ROOT + "service",
            "io.lograft.access",
            LOGGER);

    @ArchTest
    static final ArchRule KAFKAS_VIEW_OF_THE_CLUSTER = kafkaMayUseOnly(
            "kafka.cluster",
            ROOT + "service",
            ROOT + "access",
            ROOT + "kafka.admin",
            ROOT + "kafka.connection",
            ROOT + "kafka.mapping",
            ROOT + "kafka.security",
            ROOT + "service.quorum",
            "io.lograft.access");

    @ArchTest
    static final ArchRule KAFKAS_PACKAGES_HAVE_NO_CYCLES =
            slices().matching(ROOT + "kafka.(*)").should().beFreeOfCycles();

    @ArchTest
    static final ArchRule KAFKAS_CLASSES_STAY_IN_THEIR_FRONT = noClasses()
            .that()
            .resideOutsideOfPackage(ROOT + "kafka..")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("org.apache.kafka..");

    @ArchTest
    static final ArchRule THE_GATEWAY_IS_A_CLIENT = mayUseOnly(
            "gateway",
            ROOT + "budget",
            ROOT + "access",
            ROOT + "transport",
            ROOT + "concurrent",
            "io.lograft.client",
            "io.lograft.client.queue",
            "com.google.re2j",
            WIRE,
            RECORD,
            MESSAGES,
            GRPC,
            PROTOBUF,
            LOCK_NOTES,
            LOGGER);

    @ArchTest
    static final ArchRule INSIGHT = mayUseOnly(
            "monitoring",
            "io.lograft.access",
            ROOT + "group",
            ROOT + "log",
            ROOT + "log.state",
            ROOT + "metrics",
            ROOT + "replica.runtime",
            METADATA);

    @ArchTest
    static final ArchRule OPERATIONS = mayUseOnly(
            "api.operations",
            ROOT + "usage",
            ROOT + "access",
            ROOT + "transport",
            "io.lograft.access",
            ROOT + "api.metadata",
            ROOT + "monitoring",
            ROOT + "metrics",
            ROOT + "service",
            METADATA,
            WIRE,
            MESSAGES,
            GRPC,
            PROTOBUF,
            LOGGER);

    @ArchTest
    static final ArchRule THE_CONSOLE_IS_A_CLIENT = mayUseOnly(
            "console",
            ROOT + "schema",
            ROOT + "budget",
            ROOT + "access",
            ROOT + "gateway",
            ROOT + "http",
            "io.lograft.access",
            ROOT + "concurrent",
            ROOT + "report",
            "io.lograft.client",
            "io.lograft.client.group",
            "io.lograft.client.queue",
            "io.lograft.client.reassign",
            "io.lograft.client.storage",
            "com.google.gson.stream",
            METADATA,
            RECORD,
            LOGGER);

    @ArchTest
    static final ArchRule RIGHTS_KNOW_NO_PROTOCOL = mayUseOnly(
            "access", ROOT + "usage", ROOT + "concurrent", "io.lograft.access", "com.google.gson", METADATA, RECORD);

    @ArchTest
    static final ArchRule SIGN_INS = mayUseOnly(
            "access.login",
            ROOT + "access",
            ROOT + "concurrent",
            "io.lograft.access",
            "io.lograft.client.tls",
            "com.google.re2j",
            "com.nimbusds..",
            "javax..",
            METADATA,
            LOGGER);

    @ArchTest
    static final ArchRule THE_GATE = mayUseOnly(
            "api.access",
            ROOT + "usage",
            ROOT + "access",
            ROOT + "access.login",
            ROOT + "api",
            ROOT + "concurrent",
            ROOT + "service",
            ROOT + "transport",
            "io.lograft.access",
            METADATA,
            WIRE,
            RECORD,
            MESSAGES,
            GRPC,
            PROTOBUF,
            LOGGER);
}

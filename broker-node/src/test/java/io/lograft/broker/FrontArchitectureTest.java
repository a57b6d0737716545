package io.lograft.broker;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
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
            ROOT + "access",
            "io.lograft.access",
            ROOT + "concurrent",
            ROOT + "group",
            ROOT + "group.runtime",
            ROOT + "validation",
            ROOT + "replica",
            ROOT + "replica.runtime",
            ROOT + "replica.transport",
            METADATA,
            RECORD,
            LOCK_NOTES,
            LOGGER);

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
            ROOT + "access",
            ROOT + "transport",
            ROOT + "api",
            ROOT + "concurrent",
            ROOT + "replica",
            ROOT + "replica.runtime",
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
            ROOT + "log",
            ROOT + "metrics",
            ROOT + "replica",
            ROOT + "replica.runtime",
            ROOT + "service",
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
    static final ArchRule DELETION_OF_RECORDS = mayUseOnly(
            "api.deletion",
            ROOT + "api",
            ROOT + "api.admin",
            ROOT + "service",
            ROOT + "replica",
            ROOT + "replica.runtime",
            METADATA,
            WIRE,
            MESSAGES,
            GRPC,
            LOGGER);

    @ArchTest
    static final ArchRule OFFSET_ANSWERS = mayUseOnly(
            "api.offsets",
            ROOT + "access",
            ROOT + "transport",
            ROOT + "api",
            ROOT + "api.metadata",
            ROOT + "log",
            ROOT + "replica.runtime",
            ROOT + "service",
            ROOT + "service.offset",
            WIRE,
            MESSAGES);

    @ArchTest
    static final ArchRule QUORUM_SERVICES =
            mayUseOnly("api.quorum", ROOT + "service.quorum", METADATA, WIRE, MESSAGES, GRPC, PROTOBUF);

    @ArchTest
    static final ArchRule GROUP_SERVICE = mayUseOnly(
            "api.group",
            ROOT + "access",
            ROOT + "transport",
            ROOT + "api",
            ROOT + "service",
            ROOT + "group",
            ROOT + "group.runtime",
            METADATA,
            WIRE,
            MESSAGES,
            GRPC,
            PROTOBUF);

    @ArchTest
    static final ArchRule KAFKAS_PROTOCOL = mayUseOnly(
            "kafka",
            ROOT + "budget",
            ROOT + "access",
            ROOT + "access.login",
            ROOT + "transport",
            "io.lograft.access",
            "javax.net.ssl",
            "org.apache.kafka.common.acl",
            "org.apache.kafka.common.errors",
            "org.apache.kafka.common.quota",
            "org.apache.kafka.common.requests",
            "org.apache.kafka.common.resource",
            "org.apache.kafka.common.security.ssl",
            ROOT + "concurrent",
            ROOT + "group",
            ROOT + "group.runtime",
            ROOT + "log",
            ROOT + "log.state",
            ROOT + "metrics",
            ROOT + "replica",
            ROOT + "replica.runtime",
            ROOT + "replica.transport",
            ROOT + "service",
            ROOT + "service.offset",
            ROOT + "service.quorum",
            METADATA,
            RECORD,
            "io.netty..",
            "org.apache.kafka.common",
            "org.apache.kafka.common.message",
            "org.apache.kafka.common.protocol..",
            "org.apache.kafka.common.record.internal",
            LOCK_NOTES,
            LOGGER);

    @ArchTest
    static final ArchRule KAFKAS_CLASSES_STAY_IN_ONE_PACKAGE = noClasses()
            .that()
            .resideOutsideOfPackage(ROOT + "kafka")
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
            ROOT + "metrics",
            ROOT + "replica.runtime",
            METADATA);

    @ArchTest
    static final ArchRule OPERATIONS = mayUseOnly(
            "api.operations",
            ROOT + "access",
            ROOT + "transport",
            "io.lograft.access",
            ROOT + "api.metadata",
            ROOT + "monitoring",
            ROOT + "log",
            ROOT + "metrics",
            ROOT + "replica.runtime",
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
            ROOT + "budget",
            ROOT + "access",
            ROOT + "gateway",
            ROOT + "http",
            ROOT + "transport",
            "io.lograft.access",
            ROOT + "concurrent",
            "io.lograft.cli",
            "io.lograft.cli.group",
            "io.lograft.cli.reassign",
            "io.lograft.client",
            "io.lograft.client.group",
            "io.lograft.client.storage",
            "com.sun.net.httpserver",
            METADATA,
            RECORD,
            LOGGER);

    @ArchTest
    static final ArchRule RIGHTS_KNOW_NO_PROTOCOL =
            mayUseOnly("access", ROOT + "concurrent", "io.lograft.access", "com.google.gson", METADATA, RECORD);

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

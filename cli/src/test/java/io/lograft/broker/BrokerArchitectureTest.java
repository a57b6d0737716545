package io.lograft.broker;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.methods;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaCall;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.properties.HasName;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTag;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import io.lograft.broker.access.RequestFailedException;
import java.time.Instant;
import java.util.ServiceLoader;
import java.util.stream.Stream;

/**
 * What the compiler cannot hold. It holds the order of the modules. These rules keep the cores pure, the libraries in
 * their places, and the packages of one module apart. They are in this module because it has all options.
 */
@ArchTag("lint")
@AnalyzeClasses(packages = "io.lograft.broker", importOptions = WithoutTests.class)
final class BrokerArchitectureTest {
    private static final String ROOT = "io.lograft.broker.";

    /** The packages that decide. The simulator runs them, so they use no thread, clock, file or socket. */
    private static final String[] PURE =
            packages("invariant balance health log.state log.damage log.retention validation replica participant"
                    + " host.life host.repair host.scrub cluster.session group group.classic group.consumer group.share group.assign transaction queue"
                    + " queue.partition queue.redrive remote remote.point mirror mirror.check dump.format");

    /** The cores that share a package with their shells. */
    private static final DescribedPredicate<JavaClass> CORES_OF_THE_CONTROLLER = DescribedPredicate.describe(
            "decide for the controller",
            type -> type.getName()
                    .matches(
                            ".*\\.controller\\.(BrokerLivenessTracker|VoterChangeValidator|StalledVoterMonitor|PreferredLeaderScheduler)(\\$.*)?"));

    /** How a mirror's shell reaches its source. It stands beside the cores because they use its values. */
    private static final String PORTS = ".*\\.mirror\\.SourceClusterClient";

    private static final DescribedPredicate<JavaClass> VALUES = JavaClass.Predicates.resideInAnyPackage(
                    "io.lograft.model",
                    "io.lograft.access",
                    "io.lograft.record..",
                    "io.lograft.metadata..",
                    "com.google.re2j",
                    "java.lang..",
                    "java.math",
                    "java.nio",
                    "java.nio.charset",
                    "java.time",
                    "java.util",
                    "java.util.function",
                    "java.util.regex",
                    "java.util.stream",
                    "java.util.zip")
            .or(JavaClass.Predicates.resideInAnyPackage(packages("log.config log.compact remote.format remote.store")))
            .or(JavaClass.Predicates.simpleName("DesiredReplicaState"))
            .or(JavaClass.Predicates.simpleName("Pacer"))
            // The status of a queue or of a mirrored partition has no other form than its immutable message.
            .or(HasName.Predicates.nameMatching(
                    ".*\\.(proto\\.v1\\.(QueuePartitionReport|CopyStatus)(\\$.*)?|protobuf\\.ByteString)"))
            .or(HasName.Predicates.name("io.lograft.client.MirrorFinding"))
            .or(HasName.Predicates.nameMatching(
                    ".*\\.(access\\.(AclEvaluator|CallerIdentity)|text\\.TerminalEscaper)(\\$.*)?"))
            .or(HasName.Predicates.nameMatching(".*\\.log\\.(LogFolder(\\$State)?|directory\\.SetAsideLogs\\$Log)"))
            .or(JavaClass.Predicates.equivalentTo(RequestFailedException.class))
            .or(HasName.Predicates.nameMatching(".*\\.report\\.Json(\\$.*)?"));

    // ---- purity

    @ArchTest
    static final ArchRule CORES_USE_ONLY_CORES_AND_VALUES = classes()
            .that()
            .resideInAnyPackage(PURE)
            .and()
            .haveNameNotMatching(PORTS)
            .should()
            .onlyDependOnClassesThat(VALUES.or(JavaClass.Predicates.resideInAnyPackage(PURE)));

    /** It compares schemas, and reads their metadata, which are JSON. */
    @ArchTest
    static final ArchRule THE_REGISTRY_DECIDES_PURELY = classes()
            .that()
            .resideInAPackage(ROOT + "schema.registry")
            .should()
            .onlyDependOnClassesThat(VALUES.or(JavaClass.Predicates.resideInAnyPackage(
                    ROOT + "schema.registry",
                    ROOT + "schema.format..",
                    ROOT + "decode",
                    "org.pcollections",
                    ROOT + "text",
                    "com.fasterxml.jackson.databind..",
                    "java.security")));

    /**
     * So no schema can make a broker fetch a URL. The validator's own loader is closed in JsonSchemaDocumentValidator.
     */
    @ArchTest
    static final ArchRule THE_FORMATS_OPEN_NOTHING = noClasses()
            .that()
            .resideInAPackage(ROOT + "schema.format..")
            .should()
            .dependOnClassesThat()
            .haveNameMatching(
                    "java\\.(net\\.(URL|.*Socket|.*Connection|http\\..*)|nio\\.channels\\..*|io\\.File.*|util\\.concurrent\\..*)");

    @ArchTest
    static final ArchRule THE_CONTROLLER_DECIDES_PURELY = classes()
            .that(CORES_OF_THE_CONTROLLER)
            .should()
            .onlyDependOnClassesThat(VALUES.or(JavaClass.Predicates.resideInAPackage(ROOT + "controller")));

    @ArchTest
    static final ArchRule CORES_READ_NO_CLOCK = noClasses()
            .that(CORES_OF_THE_CONTROLLER)
            .or()
            .resideInAnyPackage(PURE)
            .should()
            .callMethodWhere(JavaCall.Predicates.target(HasName.Predicates.nameMatching(
                            "now|currentTimeMillis|nanoTime|system(UTC|DefaultZone|Default)?"))
                    .and(DescribedPredicate.describe(
                            "of the JDK",
                            call -> call.getTargetOwner().getName().startsWith("java."))));

    /** The same snapshot must give the same findings, in a command, in a broker and in the simulator. */
    @ArchTest
    static final ArchRule FINDINGS_FOLLOW_FROM_THEIR_SNAPSHOT = noClasses()
            .that()
            .haveNameMatching(
                    ".*\\.report\\.(ClusterFindings|Finding|ClusterHealthDescriber|FindingHistory"
                            + "|(Observation|Partition|DamagedReplica|remote\\.RemoteStorage)Findings|(queue|schema|mirror)\\.\\w+FindingRules)")
            .should()
            .dependOnClassesThat()
            .haveSimpleName("Admin")
            .orShould()
            .callMethod(Instant.class, "now");

    // ---- outside libraries

    @ArchTest
    static final ArchRule THE_AWS_SDK_STAYS_IN_ITS_STORE = onlyIn("software.amazon.awssdk..", "remote.s3");

    @ArchTest
    static final ArchRule AZURES_LIBRARY_STAYS_IN_ITS_STORE = onlyIn("com.azure..", "remote.azure");

    @ArchTest
    static final ArchRule REACTOR_STAYS_WITH_AZURES_LIBRARY = onlyIn("reactor..", "remote.azure");

    /** A broker with one kind of store loads no class of the other. */
    @ArchTest
    static final ArchRule THE_CLOUDS_KNOW_NOTHING_OF_EACH_OTHER =
            slices().matching(ROOT + "remote.(s3|azure)").should().notDependOnEachOther();

    /** Both clouds are called with Apache's HTTP client, so its failures are explained once. */
    @ArchTest
    static final ArchRule WHAT_THE_CLOUDS_SHARE_USES_NEITHER_SDK = classes()
            .that()
            .resideInAPackage(ROOT + "remote.cloud")
            .should()
            .onlyDependOnClassesThat()
            .resideInAnyPackage(
                    "java..",
                    "javax.net.ssl",
                    "org.apache.hc.core5.http",
                    "io.lograft.model",
                    ROOT + "remote.(cloud|config|store)");

    /** The library's own pipeline retries and reports its version, and its credentials search for a source. */
    @ArchTest
    static final ArchRule AZURE_IS_CALLED_ONLY_THROUGH_OUR_PIPELINE = noClasses()
            .should()
            .dependOnClassesThat()
            .resideInAPackage("com.azure.identity..")
            .orShould()
            .callConstructorWhere(DescribedPredicate.describe(
                    "builds a client of Azure's library outside of AzureContainerCaller",
                    call -> call.getTargetOwner().getName().matches("com\\.azure\\..*Builder")
                            && !call.getOriginOwner().getSimpleName().equals("AzureContainerCaller")));

    @ArchTest
    static final ArchRule KAFKAS_CLASSES_STAY_IN_THEIR_FRONT = onlyIn("org.apache.kafka..", "kafka..");

    @ArchTest
    static final ArchRule METERS_STAY_BEHIND_OURS = onlyIn("io.micrometer..", "metrics");

    @ArchTest
    static final ArchRule NETTY_STAYS_AT_THE_SOCKETS =
            onlyIn("io.netty..", "transport http replica.transport kafka kafka.connection app..");

    @ArchTest
    static final ArchRule ONLY_THE_STORES_AND_THE_WIRING_TOUCH_FILES =
            onlyIn("java.nio.file..", "log.io remote.store remote.cloud remote.s3 remote.azure app..");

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
    static final ArchRule RATIS_AND_ROCKSDB_STAY_IN_THEIR_MODULE =
            noClasses().should().dependOnClassesThat().resideInAnyPackage("org.apache.ratis..", "org.rocksdb..");

    // ---- the packages of one module

    @ArchTest
    static final ArchRule SUBJECTS_HAVE_NO_CYCLES =
            slices().matching(ROOT + "(*)..").should().beFreeOfCycles();

    @ArchTest
    static final ArchRule KAFKAS_PACKAGES_HAVE_NO_CYCLES =
            slices().matching(ROOT + "kafka.(*)").should().beFreeOfCycles();

    @ArchTest
    static final ArchRule REMOTE_STORAGE_HAS_NO_CYCLES =
            slices().matching(ROOT + "remote.(*)").should().beFreeOfCycles();

    @ArchTest
    static final ArchRule THE_WIRING_HAS_NO_CYCLES =
            slices().matching(ROOT + "app.(*)").should().beFreeOfCycles();

    @ArchTest
    static final ArchRule THE_FRONTS_KNOW_NOTHING_OF_EACH_OTHER =
            slices().matching(ROOT + "(api|kafka|gateway)..").should().notDependOnEachOther();

    @ArchTest
    static final ArchRule FRONTS_REACH_REPLICAS_THROUGH_SERVICES = noClasses()
            .that()
            .resideInAnyPackage(packages("api.. kafka.."))
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage(packages("log.. replica.runtime.."));

    @ArchTest
    static final ArchRule SERVICES_AND_RIGHTS_KNOW_NO_PROTOCOL = noClasses()
            .that()
            .resideInAnyPackage(packages("service.. *.service access.."))
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("io.lograft.proto..", "io.grpc..");

    /** They go through the SDK, so that the broker checks their callers' rights as it checks anybody's. */
    @ArchTest
    static final ArchRule THE_GATEWAY_AND_THE_CONSOLE_ARE_CLIENTS = noClasses()
            .that()
            .resideInAnyPackage(packages("gateway console.. report.."))
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage(
                    packages("api.. service.. replica.. log.. group.. transaction.. queue.. remote.. mirror.."));

    // ---- habits

    /** The exceptions need two classes that gRPC keeps private, and one that the compiler warns of. */
    @ArchTest
    static final ArchRule NOTHING_IS_LOADED_BY_NAME = noClasses()
            .that()
            .doNotHaveSimpleName("GrpcFrameBufferList")
            .and()
            .doNotHaveSimpleName("DirectIo")
            .should()
            .callMethod(Class.class, "forName", String.class)
            .orShould()
            .callMethod(ServiceLoader.class, "load", Class.class);

    /** A limit that is sized elsewhere would be missing from the plan's sum. */
    @ArchTest
    static final ArchRule ONLY_THE_MEMORY_PLAN_READS_THE_SIZE_OF_THE_HEAP =
            noClasses().that().doNotHaveSimpleName("MemoryPlan").should().callMethod(Runtime.class, "maxMemory");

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
            .areNotAssignableTo("io.grpc.ManagedChannel")
            .and()
            .areDeclaredInClassesThat()
            .areNotAssignableTo("javax.net.ssl.KeyManager")
            .and()
            .areDeclaredInClassesThat()
            .areNotAssignableTo(Throwable.class)
            .and()
            .areDeclaredInClassesThat()
            .areNotAssignableTo("com.azure.core.http.HttpResponse")
            .and()
            .areDeclaredInClassesThat()
            .areNotAssignableTo("ch.qos.logback.core.rolling.RollingPolicy")
            .and()
            .arePublic()
            .should()
            .haveNameNotMatching("get[A-Z].*");

    /** The classes that are exempt report the pause, or begin it. */
    @ArchTest
    static final ArchRule DELETERS_ASK_THE_GATE = noClasses()
            .that()
            .resideInAPackage("io.lograft.broker..")
            .and()
            .haveNameNotMatching(".*[.](BrokerGauges|BrokerStartup|MetadataServiceApi|MetadataConflictTracker)")
            .should()
            .callMethod("io.lograft.metadata.image.ClusterImage", "areDeletionsPaused");

    private static ArchRule onlyIn(String library, String names) {
        return noClasses()
                .that()
                .resideOutsideOfPackages(packages(names))
                .should()
                .dependOnClassesThat()
                .resideInAPackage(library);
    }

    /** The broker's packages of these names, which are separated by spaces. */
    private static String[] packages(String names) {
        return Stream.of(names.split(" ", -1)).map(name -> ROOT + name).toArray(String[]::new);
    }
}

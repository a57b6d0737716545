package io.lograft.broker.log;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.fields;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTag;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;

/** What the packages of the log may use. */
@ArchTag("lint")
@AnalyzeClasses(packages = "io.lograft.broker.log", importOptions = ImportOption.DoNotIncludeTests.class)
final class LogArchitectureTest {

    @ArchTest
    static final ArchRule THE_LOG_USES_ONLY_THE_PORT = classes()
            .that()
            .resideInAnyPackage("io.lograft.broker.log", "io.lograft.broker.log.directory")
            .should()
            .onlyDependOnClassesThat()
            .resideInAnyPackage(
                    "io.lograft.broker.log..",
                    "io.lograft.broker.invariant",
                    "io.lograft.broker.budget",
                    "io.lograft.model",
                    "io.lograft.record",
                    "java.lang..",
                    "java.util..",
                    "java.io",
                    "java.nio",
                    "java.nio.channels",
                    "java.nio.charset",
                    "java.time");

    @ArchTest
    static final ArchRule A_LOG_KNOWS_NOTHING_OF_ITS_RECOVERY = noClasses()
            .that()
            .resideInAPackage("io.lograft.broker.log")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("io.lograft.broker.log.recovery");

    @ArchTest
    static final ArchRule A_RECOVERY_IS_PLANNED_PURELY = noClasses()
            .that()
            .haveNameMatching(".*\\.recovery\\.(\\w+Planner|MissingSegmentFinder|RecoveryBounds|LogSurvey)(\\$.*)?")
            .should()
            .dependOnClassesThat()
            .haveNameMatching(".*\\.log\\.(io\\..*|journal\\..*|LogLoader)|org\\.slf4j\\..*");

    @ArchTest
    static final ArchRule THE_PORT_KNOWS_NO_LOG = classes()
            .that()
            .resideInAPackage("io.lograft.broker.log.io")
            .should()
            .onlyDependOnClassesThat()
            .resideInAnyPackage("io.lograft.broker.log.io", "io.lograft.model", "java..");

    @ArchTest
    static final ArchRule THE_CACHE_KNOWS_NO_LOG = classes()
            .that()
            .resideInAPackage("io.lograft.broker.log.cache")
            .should()
            .onlyDependOnClassesThat()
            .resideInAnyPackage("io.lograft.broker.log.cache", "java..");

    @ArchTest
    static final ArchRule A_WRITE_BUFFER_KNOWS_NO_LOG = classes()
            .that()
            .resideInAPackage("io.lograft.broker.log.buffer")
            .should()
            .onlyDependOnClassesThat()
            .resideInAnyPackage(
                    "io.lograft.broker.log.buffer",
                    "io.lograft.broker.log.io",
                    "io.lograft.broker.invariant",
                    "java..");

    @ArchTest
    static final ArchRule THE_JOURNAL_KNOWS_NO_LOG = classes()
            .that()
            .resideInAPackage("io.lograft.broker.log.journal")
            .should()
            .onlyDependOnClassesThat()
            .resideInAnyPackage(
                    "io.lograft.broker.log.journal",
                    "io.lograft.broker.log.io",
                    "io.lograft.broker.invariant",
                    "io.lograft.model",
                    "java..");

    @ArchTest
    static final ArchRule A_LOG_KNOWS_NO_DIRECTORY = noClasses()
            .that()
            .resideOutsideOfPackage("io.lograft.broker.log.directory")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("io.lograft.broker.log.directory");

    @ArchTest
    static final ArchRule ONE_PUBLISHED_VIEW = fields().that()
            .areDeclaredInClassesThat()
            .resideInAPackage("io.lograft.broker.log..")
            .and()
            .doNotHaveName("view")
            .should()
            .notHaveModifier(JavaModifier.VOLATILE);

    @ArchTest
    static final ArchRule NO_LOCKS_NO_ATOMICS_NO_FILE_CHANNELS = noClasses()
            .that()
            .resideInAPackage("io.lograft.broker.log")
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("java.util.concurrent..")
            .orShould()
            .dependOnClassesThat()
            .haveSimpleName("FileChannel");
}

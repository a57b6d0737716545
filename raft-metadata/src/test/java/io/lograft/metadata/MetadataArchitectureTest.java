package io.lograft.metadata;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTag;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import java.util.Arrays;

/** Which package may use what: {@code ratis -> codec, legacy -> control -> placement -> image -> command -> setting -> model}. */
@ArchTag("lint")
@AnalyzeClasses(packages = "io.lograft.metadata", importOptions = ImportOption.DoNotIncludeTests.class)
final class MetadataArchitectureTest {
    // What the compiler generates for switches and records is in java.lang.
    private static final String JAVA = "java.lang..";
    private static final String COLLECTIONS = "java.util..";
    private static final String MODEL = "io.lograft.[model|access]";
    private static final String SETTING = "io.lograft.metadata.setting";
    private static final String COMMAND = "io.lograft.metadata.command..";
    private static final String ACCESS = "io.lograft.metadata.access";
    private static final String IMAGE = "io.lograft.metadata.image..";
    private static final String PLACEMENT = "io.lograft.metadata.placement";
    private static final String CONTROL = "io.lograft.metadata.control..";
    private static final String LEGACY = "io.lograft.metadata.legacy";
    private static final String CODEC = "io.lograft.metadata.codec..";

    @ArchTest
    static final ArchRule SETTING_USES_THE_MODEL_ONLY = only(SETTING, JAVA, "java.time", COLLECTIONS, MODEL);

    @ArchTest
    static final ArchRule COMMAND_USES_SETTING =
            only(COMMAND, JAVA, "java.math", "java.nio.charset", "com.google.re2j", COLLECTIONS, MODEL, SETTING);

    @ArchTest
    static final ArchRule ACCESS_USES_COMMAND =
            only(ACCESS, JAVA, "java.math", "java.net", COLLECTIONS, MODEL, COMMAND);

    @ArchTest
    static final ArchRule IMAGE_USES_COMMAND =
            only(IMAGE, JAVA, COLLECTIONS, MODEL, SETTING, COMMAND, "org.pcollections..");

    @ArchTest
    static final ArchRule PLACEMENT_USES_IMAGE = only(PLACEMENT, JAVA, COLLECTIONS, MODEL, SETTING, COMMAND, IMAGE);

    @ArchTest
    static final ArchRule CONTROL_USES_IMAGE =
            only(CONTROL, JAVA, "java.time", COLLECTIONS, MODEL, SETTING, COMMAND, ACCESS, IMAGE, PLACEMENT);

    @ArchTest
    static final ArchRule LEGACY_USES_CONTROL = only(LEGACY, JAVA, COLLECTIONS, MODEL, COMMAND, IMAGE, CONTROL);

    /** The rules of old metadata versions serve only the replay of old logs. */
    @ArchTest
    static final ArchRule ONLY_THE_DECIDER_KNOWS_LEGACY = noClasses()
            .that()
            .resideOutsideOfPackage(LEGACY)
            .and()
            .doNotHaveSimpleName("LogEntryDecider")
            .should()
            .dependOnClassesThat()
            .resideInAPackage(LEGACY);

    @ArchTest
    static final ArchRule CODEC_USES_COMMAND = only(
            CODEC,
            JAVA,
            COLLECTIONS,
            "java.math",
            "java.nio",
            MODEL,
            COMMAND,
            "io.lograft.wire..",
            "io.lograft.proto..",
            "com.google.protobuf..");

    /** Locks and threads are for the shell; what decides is plain code. */
    @ArchTest
    static final ArchRule NO_CONCURRENCY_IN_CORES = noClasses()
            .that()
            .resideInAnyPackage(SETTING, COMMAND, IMAGE, PLACEMENT, CONTROL, LEGACY, CODEC)
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage("java.util.concurrent..");

    private static ArchRule only(String from, String... allowed) {
        String[] withSelf = Arrays.copyOf(allowed, allowed.length + 1);
        withSelf[allowed.length] = from;
        return classes()
                .that()
                .resideInAPackage(from)
                .should()
                .onlyDependOnClassesThat()
                .resideInAnyPackage(withSelf);
    }
}

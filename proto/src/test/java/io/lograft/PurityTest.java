package io.lograft;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTag;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import java.io.IOException;
import java.io.StringReader;
import java.io.UncheckedIOException;
import java.nio.file.FileSystemException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Instant;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;

/** What the packages of this module may use; a new import has to be allowed here first. */
@ArchTag("lint")
@AnalyzeClasses(
        packages = {"io.lograft.model", "io.lograft.record"},
        importOptions = ImportOption.DoNotIncludeTests.class)
class PurityTest {

    @ArchTest
    static final ArchRule MODEL_USES_ONLY_VALUES = classes()
            .that()
            .resideInAPackage("io.lograft.model..")
            .should()
            .onlyDependOnClassesThat(JavaClass.Predicates.resideInAnyPackage(
                            "io.lograft.model..",
                            "java.lang",
                            "java.lang.runtime",
                            "java.lang.invoke",
                            "java.math",
                            "java.nio",
                            "java.nio.charset",
                            "java.util",
                            "java.util.function",
                            "java.util.regex",
                            "java.util.stream")
                    // Java parses properties only from a reader, which here is one over a string.
                    .or(JavaClass.Predicates.belongToAnyOf(
                            StringReader.class, IOException.class, UncheckedIOException.class))
                    // DeletionHold prints a time, and ResourceShortage reads the reason of a failure.
                    .or(JavaClass.Predicates.belongToAnyOf(Instant.class, FileSystemException.class))
                    // DeadLetterTopicNames hashes a name.
                    .or(JavaClass.Predicates.belongToAnyOf(MessageDigest.class, NoSuchAlgorithmException.class))
                    // FutureErrors takes a failure out of these wrappers.
                    .or(JavaClass.Predicates.belongToAnyOf(CompletionException.class, ExecutionException.class)))
            .because("the words of the domain are pure values, and so is how people write them");

    @ArchTest
    static final ArchRule RECORD_USES_MODEL_AND_CODECS = classes()
            .that()
            .resideInAPackage("io.lograft.record..")
            .should()
            .onlyDependOnClassesThat()
            .resideInAnyPackage(
                    "io.lograft.record..",
                    "io.lograft.model..",
                    "java.lang",
                    "java.lang.runtime",
                    "java.lang.invoke",
                    "java.util",
                    "java.util.function",
                    "java.util.stream",
                    "java.util.zip",
                    "java.io",
                    "java.nio",
                    "java.nio.charset",
                    "java.security",
                    "com.google.errorprone.annotations",
                    "com.github.luben.zstd..",
                    "net.jpountz..",
                    "org.xerial.snappy..")
            .because("the format works on bytes in memory");

    @ArchTest
    static final ArchRule PURE_PACKAGES_KEEP_FROM_THE_WORLD = noClasses()
            .that()
            .resideInAnyPackage("io.lograft.model..", "io.lograft.record..")
            .should()
            .dependOnClassesThat()
            .haveNameMatching(
                    "java\\.io\\.(File|Random|Console).*|java\\.lang\\.(Thread|Process|Runtime(?!Exception)|System\\$).*")
            .orShould()
            .callMethod(System.class, "currentTimeMillis")
            .orShould()
            .callMethod(System.class, "nanoTime")
            .orShould()
            .callMethod(Instant.class, "now")
            .because("java.io is there for streams over arrays, java.lang for values");
}

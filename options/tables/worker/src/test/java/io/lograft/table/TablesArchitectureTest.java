package io.lograft.table;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTag;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;

/** What the packages of the worker may use. */
@ArchTag("lint")
@AnalyzeClasses(packages = "io.lograft.table", importOptions = ImportOption.DoNotIncludeTests.class)
final class TablesArchitectureTest {
    @ArchTest
    static final ArchRule THE_COMMIT_IS_DECIDED_PURELY = classes()
            .that()
            .resideInAPackage("..table.commit")
            .should()
            .onlyDependOnClassesThat()
            .resideInAnyPackage(
                    "..table.commit",
                    "io.lograft.cli.table",
                    "io.lograft.model",
                    "io.lograft.broker.text",
                    "com.fasterxml.jackson.databind..",
                    "java.lang..",
                    "java.util",
                    "java.util.function",
                    "java.util.stream");

    @ArchTest
    static final ArchRule COLUMNS_KNOW_NO_FORMAT_AND_NO_FILE = classes()
            .that()
            .resideInAPackage("..table.column")
            .should()
            .onlyDependOnClassesThat()
            .resideInAnyPackage(
                    "..table.column",
                    "org.apache.iceberg",
                    "io.lograft.broker.text",
                    "com.fasterxml.jackson.databind..",
                    "org.apache.iceberg.avro",
                    "org.apache.iceberg.data",
                    "org.apache.iceberg.types",
                    "java.lang..",
                    "java.time..",
                    "java.util..");

    @ArchTest
    static final ArchRule UPSERTS_ARE_DECIDED_WITHOUT_FILES = classes()
            .that()
            .resideInAPackage("..table.upsert")
            .should()
            .onlyDependOnClassesThat()
            .resideInAnyPackage(
                    "..table.upsert",
                    "..table.column",
                    "..table.commit",
                    "..table.decode",
                    "org.apache.iceberg.types",
                    "org.apache.iceberg.util",
                    "io.lograft.broker.text",
                    "com.fasterxml.jackson.databind..",
                    "java..");

    @ArchTest
    static final ArchRule DECODING_AND_THE_LAKE_DO_NOT_KNOW_THE_WORKER = noClasses()
            .that()
            .resideInAnyPackage("..table.decode", "..table.lake")
            .should()
            .dependOnClassesThat()
            .resideInAPackage("io.lograft.table");

    /** They would search for credentials, in the end at a cloud's metadata address. */
    @ArchTest
    static final ArchRule FILES_GO_THROUGH_OUR_OWN_STORES = noClasses()
            .should()
            .dependOnClassesThat()
            .resideInAnyPackage(
                    "software.amazon..",
                    "com.azure..",
                    "org.apache.iceberg.aws..",
                    "org.apache.iceberg.azure..",
                    "org.apache.hadoop..");
}

package io.lograft.it.commands;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.it.fixtures.Shell;
import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.constantpool.MemberRefEntry;
import java.lang.classfile.constantpool.PoolEntry;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * No shipped class formats, parses or converts text by the JVM's default locale. An application chooses that locale for
 * the SDK, and it may have other digits, decimal commas or a dotless i.
 */
@Tag("commands")
class DefaultLocaleTest {
    private static final Pattern BY_LOCALE = Pattern.compile(String.join(
            "|",
            "java/lang/String\\.(format|formatted|toLowerCase|toUpperCase)",
            ".*(Stream|Writer|Console)\\.(format|printf)",
            "java/time/format/DateTimeFormatter(Builder)?\\.(ofPattern|ofLocalized.*|toFormatter)",
            "java/text/(\\w*Format|Collator)\\.(<init>|get\\w*Instance)",
            "java/util/(Formatter|Scanner|Calendar)\\.(<init>|getInstance)"));

    @ParameterizedTest
    @ValueSource(
            strings = {
                "proto",
                "raft-metadata",
                "client",
                "broker-node",
                "commands",
                "options",
                "cli",
                "options/tables/worker"
            })
    void eachCallNamesItsLocale(String module) throws IOException {
        List<String> calls = new ArrayList<>();
        for (Path file : classesOf(module)) {
            for (PoolEntry entry : ClassFile.of().parse(file).constantPool()) {
                if (entry instanceof MemberRefEntry member
                        && !member.type().stringValue().contains("java/util/Locale")) {
                    String method = member.owner().asInternalName() + "."
                            + member.name().stringValue();
                    if (BY_LOCALE.matcher(method).matches()) {
                        calls.add(file.getFileName() + " calls " + method);
                    }
                }
            }
        }
        assertThat(calls).as("calls that need Locale.ROOT").isEmpty();
    }

    private static List<Path> classesOf(String module) throws IOException {
        List<Path> classes = new ArrayList<>();
        try (Stream<Path> folders = Files.walk(Shell.ROOT.resolve(module), 1)) {
            for (Path root : folders.map(folder -> folder.resolve("target/classes"))
                    .filter(Files::isDirectory)
                    .toList()) {
                try (Stream<Path> files = Files.walk(root)) {
                    files.filter(file -> file.toString().endsWith(".class")).forEach(classes::add);
                }
            }
        }
        assertThat(classes).as("the compiled classes of " + module).isNotEmpty();
        return classes;
    }
}

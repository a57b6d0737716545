package io.lograft.broker;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.lang.ArchRule;
import java.lang.reflect.Field;
import java.util.Arrays;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** A new package gets a rule for its imports; {@code app} alone may use all, as it wires the others. */
final class EveryPackageTest {
    @Test
    void hasARule() throws IllegalAccessException {
        Set<String> ruled = new TreeSet<>();
        for (Class<?> rules : new Class<?>[] {BrokerArchitectureTest.class, FrontArchitectureTest.class}) {
            for (Field field : rules.getDeclaredFields()) {
                if (field.get(null) instanceof ArchRule rule) {
                    ruled.addAll(subjects(rule));
                }
            }
        }
        Set<String> packages = new TreeSet<>();
        for (JavaClass type : new ClassFileImporter()
                .withImportOption(new ImportOption.DoNotIncludeTests())
                .importPackages("io.lograft.broker")) {
            packages.add(type.getPackageName());
        }
        packages.remove("io.lograft.broker.app");
        assertThat(packages).hasSizeGreaterThan(30).isSubsetOf(ruled);
    }

    /** The packages that a rule limits, which it names before "should". */
    private static Set<String> subjects(ArchRule rule) {
        String subject = rule.getDescription().split(" should ", 2)[0];
        return new TreeSet<>(Arrays.asList(subject.split("'", -1)));
    }
}

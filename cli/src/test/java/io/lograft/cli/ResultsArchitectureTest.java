package io.lograft.cli;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.members;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaCodeUnit;
import com.tngtech.archunit.core.domain.JavaField;
import com.tngtech.archunit.core.domain.JavaMember;
import com.tngtech.archunit.core.domain.JavaType;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTag;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.lang.conditions.ArchConditions;
import io.lograft.broker.WithoutTests;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The results of commands, pages and dumps are records, so that the compiler checks whatever reads them. */
@ArchTag("lint")
@AnalyzeClasses(
        packages = {"io.lograft.cli", "io.lograft.broker.report", "io.lograft.broker.console", "io.lograft.broker.dump"
        },
        importOptions = WithoutTests.class)
@Tag("lint")
final class ResultsArchitectureTest {
    private static final Pattern UNTYPED_MAP = Pattern.compile("Map<java\\.lang\\.String, (java\\.lang\\.Object|\\?)>");

    /** Kafka's clients take their configuration as such a map. */
    @ArchTest
    static final ArchRule NO_RESULT_IS_AN_UNTYPED_MAP = members()
            .that()
            .areDeclaredInClassesThat()
            .haveNameNotMatching(".*\\.kafka\\.(KafkaToolConnection|KafkaToolClients|TokenFileLoginHandler)")
            .should(ArchConditions.be(DescribedPredicate.<JavaMember>describe(
                    "free of Map<String, Object>",
                    member -> typesOf(member)
                            .noneMatch(
                                    type -> UNTYPED_MAP.matcher(type.getName()).find()))));

    record Untyped(List<Map<String, Object>> rows) {}

    @Test
    void theRuleFindsAMapWithinAnotherType() {
        assertThat(NO_RESULT_IS_AN_UNTYPED_MAP
                        .evaluate(new ClassFileImporter().importClasses(Untyped.class))
                        .hasViolation())
                .isTrue();
    }

    private static Stream<JavaType> typesOf(JavaMember member) {
        return member instanceof JavaCodeUnit code
                ? Stream.concat(Stream.of(code.getReturnType()), code.getParameterTypes().stream())
                : Stream.of(((JavaField) member).getType());
    }
}

package io.lograft.it;

import static org.assertj.core.api.Assertions.assertThat;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.util.Optional;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.TestWatcher;

/**
 * Marks a class in which each story continues the one before it. The stories share one instance, and have the
 * {@link Order} 1, 2, 3 and so on. If one fails, the later ones are skipped, so the report shows only the cause.
 */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@ExtendWith(OrderedStories.Progress.class)
public @interface OrderedStories {
    /** How far the stories of one class have come. */
    final class Progress implements ExecutionCondition, BeforeEachCallback, TestWatcher {
        private int passedCount;
        private Optional<String> failed = Optional.empty();

        @Override
        public ConditionEvaluationResult evaluateExecutionCondition(ExtensionContext context) {
            return failed.map(story -> ConditionEvaluationResult.disabled("it continues " + story + ", which failed"))
                    .orElse(ConditionEvaluationResult.enabled("no story has failed"));
        }

        @Override
        public void beforeEach(ExtensionContext context) {
            assertThat(context.getRequiredTestMethod().getAnnotation(Order.class))
                    .as("the @Order of a story that continues the earlier ones, and needs its whole class to run")
                    .isNotNull()
                    .extracting(Order::value)
                    .isEqualTo(passedCount + 1);
        }

        @Override
        public void testSuccessful(ExtensionContext context) {
            passedCount++;
        }

        @Override
        public void testFailed(ExtensionContext context, Throwable cause) {
            failed = Optional.of(context.getDisplayName());
        }
    }
}

package io.lograft.suite;

import java.util.List;
import java.util.stream.Stream;
import org.apache.kafka.common.test.ClusterInstance;
import org.apache.kafka.common.test.api.ClusterConfig;
import org.apache.kafka.common.test.junit.ClusterInstanceParameterResolver;
import org.apache.kafka.common.test.junit.ClusterTestExtensions;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.Extension;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.jupiter.api.extension.TestTemplateInvocationContext;
import org.junit.jupiter.api.extension.TestTemplateInvocationContextProvider;

/**
 * Runs a method with Kafka's {@code @ClusterTest} once for each cluster that its annotations describe. Kafka's own
 * extension reads them; its clusters are described and never started.
 */
public final class LograftContexts implements TestTemplateInvocationContextProvider {
    private final ClusterTestExtensions annotations = new ClusterTestExtensions();

    @Override
    public boolean supportsTestTemplate(ExtensionContext context) {
        return annotations.supportsTestTemplate(context);
    }

    @Override
    public Stream<TestTemplateInvocationContext> provideTestTemplateInvocationContexts(ExtensionContext context) {
        return annotations
                .provideTestTemplateInvocationContexts(context)
                .map(LograftContexts::described)
                .distinct() // A description stands there once for each way to place Kafka's controllers.
                .map(Context::new);
    }

    private static ClusterConfig described(TestTemplateInvocationContext context) {
        return context.getAdditionalExtensions().stream()
                .filter(ClusterInstanceParameterResolver.class::isInstance)
                .map(each -> (ClusterInstance) ((ClusterInstanceParameterResolver) each).resolveParameter(null, null))
                .findFirst()
                .orElseThrow()
                .config();
    }

    private record Context(ClusterConfig config) implements TestTemplateInvocationContext {
        @Override
        public List<Extension> getAdditionalExtensions() {
            return List.of(new Cluster(new LograftInstance(config)));
        }
    }

    private record Cluster(LograftInstance instance)
            implements BeforeEachCallback, AfterEachCallback, ParameterResolver {
        @Override
        public void beforeEach(ExtensionContext context) {
            instance.open(context.getRequiredTestClass());
        }

        @Override
        public void afterEach(ExtensionContext context) {
            instance.verifyNoNeedlessCures();
        }

        @Override
        public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
            return parameter.getParameter().getType() == ClusterInstance.class;
        }

        @Override
        public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
            return instance;
        }
    }
}

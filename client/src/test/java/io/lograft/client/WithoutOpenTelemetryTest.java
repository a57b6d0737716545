package io.lograft.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.client.fake.FakeCluster;
import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** An application that does not trace has no OpenTelemetry on its class path. */
@Tag("slow")
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class WithoutOpenTelemetryTest {

    @Test
    void theSdkSendsAndProcessesAndAsksForNoClassOfTracing() throws Exception {
        try (FakeCluster fake = new FakeCluster(1);
                WithoutTheApi application = new WithoutTheApi()) {
            fake.createTopic("t", 1);

            Object headerCounts = application
                    .loadClass(Program.class.getName())
                    .getMethod("run", String.class)
                    .invoke(null, fake.bootstrap());

            assertThat(headerCounts).isEqualTo(List.of(0));
            assertThat(application.asked)
                    .contains(Producer.class.getName())
                    .noneMatch(name -> name.matches("io[.]opentelemetry.*|.*[.](OpenTelemetry|LograftTracing).*"));
        }
    }

    /** Runs in the other class loader. */
    public static final class Program {
        private Program() {}

        public static List<Integer> run(String bootstrap) {
            List<Integer> headerCounts = new ArrayList<>();
            try (Lograft cluster = Lograft.connect(bootstrap)) {
                cluster.producer().send(ProducerRecord.of("t", "x")).join();
                Consumer consumer = cluster.consumer("billing").subscribe("t");
                consumer.process(record -> {
                    headerCounts.add(record.headers().size());
                    consumer.close();
                });
            }
            return headerCounts;
        }
    }

    /** Loads the class path again without OpenTelemetry's jars, and notes each class that it is asked for. */
    private static final class WithoutTheApi extends URLClassLoader {
        private final Set<String> asked = ConcurrentHashMap.newKeySet();

        private WithoutTheApi() throws IOException {
            super(classPath(), ClassLoader.getPlatformClassLoader());
        }

        private static URL[] classPath() throws IOException {
            List<URL> entries = new ArrayList<>();
            for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
                if (!new File(entry).getName().startsWith("opentelemetry-")) {
                    entries.add(Path.of(entry).toUri().toURL());
                }
            }
            return entries.toArray(URL[]::new);
        }

        @Override
        protected Class<?> findClass(String name) throws ClassNotFoundException {
            asked.add(name);
            return super.findClass(name);
        }
    }
}

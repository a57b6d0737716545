package io.lograft.client;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.client.fake.FakeCluster;
import io.lograft.model.TopicPartition;
import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Maven's {@code jar-with-dependencies} keeps only one of the service files that have the same name. */
@Tag("slow")
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class JarWithDependenciesTest {

    @ParameterizedTest
    @CsvSource({"localhost", "127.0.0.1"})
    void theClientWorksIfGrpcsOwnServiceFilesAreOverwritten(String host) throws Exception {
        try (FakeCluster fake = new FakeCluster(1);
                URLClassLoader jar = new WithoutCoreServices()) {
            fake.createTopic("t", 1);

            jar.loadClass(Program.class.getName())
                    .getMethod("send", String.class)
                    .invoke(null, host + ":" + fake.port(1));

            assertThat(fake.records(new TopicPartition("t", 0))).hasSize(1);
        }
    }

    /** Runs in the other class loader. */
    public static final class Program {
        private Program() {}

        public static void send(String bootstrap) {
            try (Lograft cluster = Lograft.connect(bootstrap)) {
                cluster.awaitMetadata();
                cluster.producer().send(ProducerRecord.of("t", "x")).join();
            }
        }
    }

    /** Loads the class path again, without the service files of grpc-core. Other jars of gRPC have the same names. */
    private static final class WithoutCoreServices extends URLClassLoader {
        private WithoutCoreServices() throws IOException {
            super(classPath(), ClassLoader.getPlatformClassLoader());
        }

        private static URL[] classPath() throws IOException {
            List<URL> entries = new ArrayList<>();
            for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
                entries.add(Path.of(entry).toUri().toURL());
            }
            return entries.toArray(URL[]::new);
        }

        @Override
        public Enumeration<URL> findResources(String name) throws IOException {
            List<URL> found = Collections.list(super.findResources(name));
            found.removeIf(url ->
                    name.startsWith("META-INF/services/") && url.getPath().contains("grpc-core"));
            return Collections.enumeration(found);
        }
    }
}

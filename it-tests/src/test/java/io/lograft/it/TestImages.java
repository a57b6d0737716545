package io.lograft.it;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.testcontainers.utility.DockerImageName;

/** Images made of what this machine has, on the base that docker/base-image.sh builds. Docker's cache makes a second call cheap. */
public final class TestImages {
    private static final Duration BUILD_MAX = Duration.ofMinutes(10);

    private TestImages() {}

    /** The shipped Dockerfile with the jars that were just packaged. */
    public static DockerImageName broker() throws IOException, InterruptedException {
        String name = "lograft/broker:test";
        String build = "docker build --build-arg BASE=lograft/base --target prebuilt -f docker/Dockerfile -t \"$0\" .";
        Shell.inRoot().run(BUILD_MAX, "sh", "-c", build, name).orFail();
        return DockerImageName.parse(name);
    }

    /** The Prometheus on the PATH, started as its official image starts it. */
    static String prometheus(Path emptyDirectory) throws IOException, InterruptedException {
        String name = "lograft/test-prometheus";
        Files.writeString(emptyDirectory.resolve("Dockerfile"), """
                FROM lograft/base
                COPY prometheus /bin/
                ENTRYPOINT ["/bin/prometheus"]
                """);
        String build = """
                program=$(command -v prometheus) || { echo "this test needs prometheus on the PATH"; exit 1; }
                cp "$program" . && docker build -t "$0" .
                """;
        Shell.inRoot()
                .in(emptyDirectory)
                .run(BUILD_MAX, "sh", "-c", build, name)
                .orFail();
        return name;
    }
}

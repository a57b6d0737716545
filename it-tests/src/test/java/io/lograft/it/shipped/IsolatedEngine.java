package io.lograft.it.shipped;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.it.fixtures.Eventually;
import io.lograft.it.fixtures.Shell;
import io.lograft.it.fixtures.TestImages;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * A Docker engine on an {@link IsolatedHost}. It publishes its ports there, and has images and volumes of its own. So a test
 * can use the names {@code lograft/broker} and {@code lograft} without touching a cluster of the person who runs it.
 */
final class IsolatedEngine {
    private final IsolatedHost host;
    private final Process daemon;
    private final Path log;

    IsolatedEngine(IsolatedHost host) throws IOException {
        this.host = host;
        Path home = Files.createDirectory(host.directory().resolve("engine"));
        Files.writeString(home.resolve("daemon.json"), "{}");
        log = home.resolve("log");
        host.export("DOCKER_HOST", "unix://" + home.resolve("socket"));
        // With a /run of its own, it does not find the machine's containerd. Its mounts end with it.
        daemon = host.start("""
                unshare --mount sh -ec 'mount -t tmpfs tmpfs /run
                  exec dockerd --host "$DOCKER_HOST" --config-file engine/daemon.json --data-root "$PWD/engine/data"'
                """, log);
    }

    /** Waits for the engine, and gives it the image of the jars that were just packaged. */
    void loadBrokerImage() throws IOException, InterruptedException {
        String built = TestImages.broker().asCanonicalNameString();
        Eventually.holds(IsolatedHost.COMMAND_MAX, "the engine answers", () -> {
            assertThat(daemon.isAlive()).as(Files.readString(log)).isTrue();
            return host.attempt("docker info").status() == 0;
        });
        Path archive = host.directory().resolve("image.tar");
        Shell.inRoot()
                .run(IsolatedHost.COMMAND_MAX, "docker", "save", "-o", archive.toString(), built)
                .orFail();
        host.run("docker load -i image.tar; rm image.tar; docker tag " + built + " lograft/broker");
    }

    /** Prints the end of each container's log, and removes all containers and volumes. */
    void removeContainers() throws IOException, InterruptedException {
        System.out.println(host.run("""
                for id in $(docker ps -aq); do docker logs --tail 40 $id 2>&1; docker rm -f $id; done
                docker volume ls -q | xargs -r docker volume rm
                """));
    }

    void stop() throws InterruptedException {
        daemon.destroy();
        assertThat(daemon.waitFor(IsolatedHost.COMMAND_MAX))
                .as("the engine stops")
                .isTrue();
    }
}

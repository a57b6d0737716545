package io.lograft.it.applications;

import io.lograft.it.fixtures.Eventually;
import io.lograft.it.fixtures.MissingProgram;
import io.lograft.it.fixtures.PageProgram;
import io.lograft.it.fixtures.Shell;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.stream.Stream;

/** nginx with the manual's configuration in front of one broker. Its timeouts are scaled like those of the clients. */
final class Nginx implements AutoCloseable {
    static final Duration IDLE_TIMEOUT = ScaledTime.of(Duration.ofSeconds(60));

    private final Process process;

    Nginx(Path folder, int port, String broker) throws IOException {
        String server = PageProgram.after("## Behind a proxy", "docs/clients/simple-api.md", "nginx")
                .source()
                .replace("listen 7400", "listen 127.0.0.1:" + port)
                .replace("broker-1:7400", broker);
        Path config = Files.writeString(folder.resolve("nginx.conf"), """
                daemon off;
                master_process off;
                pid nginx.pid;
                events {}
                http {
                    access_log off;
                    client_body_temp_path .; proxy_temp_path .; fastcgi_temp_path .; uwsgi_temp_path .; scgi_temp_path .;
                    grpc_read_timeout %1$ds; grpc_send_timeout %1$ds; client_body_timeout %1$ds; send_timeout %1$ds;
                %2$s
                }
                """.formatted(IDLE_TIMEOUT.toSeconds(), server));
        Path log = folder.resolve("nginx.log");
        process = new ProcessBuilder(program(), "-p", folder.toString(), "-e", "stderr", "-c", config.toString())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        Eventually.holds(Application.WAIT, "nginx listens", () -> {
            if (!process.isAlive()) {
                throw new AssertionError("nginx has ended: " + Files.readString(log));
            }
            new Socket(InetAddress.ofLiteral("127.0.0.1"), port).close();
            return true;
        });
    }

    private static String program() {
        Path found = Stream.of(Shell.ROOT.resolve("target/nginx/usr/sbin/nginx"), Path.of("/usr/sbin/nginx"))
                .filter(Files::isExecutable)
                .findFirst()
                .orElse(null);
        if (found == null) {
            new MissingProgram("applications behind a proxy", "nginx is missing; apt-get install nginx").skipTest();
        }
        return String.valueOf(found);
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}

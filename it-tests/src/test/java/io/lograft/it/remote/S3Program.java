package io.lograft.it.remote;

import io.lograft.it.fixtures.Shell;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** The servers with S3's interface that the tests run. Each listens at one address, and has its files in one directory. */
public enum S3Program {
    /** Maven brings it, by the module {@code it-tests/s3proxy}. */
    S3PROXY {
        @Override
        List<String> prepare(Path home, String host, int port) throws IOException {
            Path jars = Shell.ROOT.resolve("target/s3proxy");
            if (!Files.isDirectory(jars)) {
                throw new AssertionError(jars + " is missing; it is made by: mvn package -pl it-tests/s3proxy");
            }
            Path settings = Files.write(
                    home.resolve("s3proxy.conf"),
                    List.of(
                            "s3proxy.endpoint=http://" + host + ":" + port,
                            "s3proxy.authorization=aws-v2-or-v4",
                            "s3proxy.identity=" + S3Server.ACCESS_KEY,
                            "s3proxy.credential=" + S3Server.SECRET_KEY,
                            "jclouds.provider=filesystem",
                            "jclouds.filesystem.basedir=" + Files.createDirectories(home.resolve("data"))));
            return List.of(
                    Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                    "-Xmx256m",
                    "-XX:+UseSerialGC",
                    "-XX:TieredStopAtLevel=1",
                    "-XX:-UsePerfData",
                    "-cp",
                    jars + "/*",
                    "org.gaul.s3proxy.Main",
                    "--properties",
                    settings.toString());
        }
    },

    /** Its program {@code weed} must be on the PATH, so its tests have the tag "seaweedfs". */
    SEAWEEDFS {
        @Override
        List<String> prepare(Path home, String host, int port) throws IOException {
            Files.writeString(home.resolve("s3.json"), """
                    {"identities": [{"name": "tests", "credentials": [{"accessKey": "%s", "secretKey": "%s"}],
                                     "actions": ["Admin", "Read", "Write", "List"]}]}
                    """.formatted(S3Server.ACCESS_KEY, S3Server.SECRET_KEY));
            return List.of(
                    "weed",
                    "server",
                    "-dir=.",
                    "-ip=" + host,
                    "-ip.bind=" + host,
                    "-master.telemetry=false",
                    "-master.volumeSizeLimitMB=256",
                    "-volume.max=30",
                    "-filer",
                    "-s3",
                    "-s3.config=s3.json",
                    "-s3.port.iceberg=" + (port + CATALOG_PORT),
                    "-s3.port=" + port,
                    "-s3.port.grpc=" + (port + 1),
                    "-master.port=" + (port + 2),
                    "-master.port.grpc=" + (port + 3),
                    "-volume.port=" + (port + 4),
                    "-volume.port.grpc=" + (port + 5),
                    "-filer.port=" + (port + 6),
                    "-filer.port.grpc=" + (port + 7),
                    "-filer.localSocket=filer.sock",
                    "-s3.localSocket=s3.sock");
        }
    };

    /** How far SeaweedFS's Iceberg catalog is from its first port. */
    static final int CATALOG_PORT = 8;

    /** Writes the configuration, and returns the command. The server may use ten ports from this one on. */
    abstract List<String> prepare(Path home, String host, int port) throws IOException;
}

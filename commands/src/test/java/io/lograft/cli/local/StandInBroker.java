package io.lograft.cli.local;

import com.sun.net.httpserver.HttpServer;
import io.lograft.broker.app.process.ProcessIdentity;
import io.lograft.broker.log.directory.LogDirectory;
import io.lograft.broker.log.io.NioFileStore;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Properties;

/**
 * Stands in for the broker in tests of the commands that start one: it reads its configuration file, takes its log directory, answers
 * {@code /readyz}, and ends at once when its log directory holds a file "refuse". While there is a file "unready", that
 * is its reason for not being ready.
 */
public final class StandInBroker {
    /** The directory's lock would go with this object. */
    static LogDirectory directory;

    private StandInBroker() {}

    public static void main(String[] args) throws Exception {
        Properties config = new Properties();
        try (var reader = Files.newBufferedReader(Path.of(args[args.length - 1]))) {
            config.load(reader);
        }
        Path logs = Files.createDirectories(Path.of(config.getProperty("log.dirs")));
        if (Files.exists(logs.resolve("refuse"))) {
            System.out.println("error: refused for the test");
            System.exit(1);
        }
        directory = LogDirectory.open(new NioFileStore(logs), "boot");
        Files.writeString(
                logs.resolve("broker.pid"),
                ProcessIdentity.of(ProcessHandle.current()).text());
        String listeners = config.getProperty("listeners");
        int port = Integer.parseInt(listeners.replaceAll(".*http://[^:]*:([0-9]+).*", "$1"));
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 0);
        server.createContext("/readyz", exchange -> {
            Path unready = logs.resolve("unready");
            if (Files.exists(unready)) {
                exchange.sendResponseHeaders(503, Files.size(unready));
                Files.copy(unready, exchange.getResponseBody());
            } else {
                exchange.sendResponseHeaders(200, -1);
            }
            exchange.close();
        });
        server.start();
    }
}

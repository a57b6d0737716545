package io.lograft.it.faults;

import io.lograft.cli.security.CertificateAuthorityDirectory;
import io.lograft.it.fixtures.ClusterProcesses;
import io.lograft.it.hosts.Hosts;
import io.lograft.it.remote.S3Server;
import io.lograft.it.security.SecureUser;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** What {@link EveryLoad} runs on: brokers with TLS, passwords and ACLs, a bucket, and an open cluster to mirror. */
record EveryServer(ClusterProcesses brokers, S3Server bucket, CertificateAuthorityDirectory security) {
    private static final String USER = "application";
    /** Retention and compaction are at work all the time. */
    private static final List<String> SETTINGS = List.of(
            "security.mode=required",
            "log.retention.check.interval.ms=2000",
            "log.cleaner.backoff.ms=2000",
            "offsets.topic.num.partitions=2",
            "offsets.topic.segment.bytes=65536",
            "transaction.state.log.num.partitions=2",
            "transaction.state.log.segment.bytes=65536",
            "share.coordinator.state.topic.num.partitions=2",
            "share.coordinator.state.topic.segment.bytes=65536");

    /** Starts the bucket and the source, and creates the certificates. The caller configures and starts the brokers. */
    static EveryServer prepare(ClusterProcesses brokers, ClusterProcesses source, S3Server bucket, Path directory)
            throws IOException {
        // The hosts come first, because the certificates and the other servers need their addresses.
        brokers.startSome(List.of(), directory);
        if (brokers.isOnHosts()) {
            bucket.listeningAt(brokers.hosts().address(Hosts.TESTS));
            source.listeningAt(brokers.hosts().address(Hosts.TESTS));
        }
        bucket.start(directory);
        source.start(directory.resolve("source"), "security.mode=open", "offsets.topic.num.partitions=1");

        EveryServer servers =
                new EveryServer(brokers, bucket, new CertificateAuthorityDirectory(directory.resolve("security")));
        String hosts = brokers.ids().stream()
                .map(id -> id + "@" + brokers.address(id).replaceFirst(":.*", ""))
                .collect(Collectors.joining(","));
        servers.administrator().operator().runs("security init --brokers " + hosts);
        return servers;
    }

    /** Gives a broker its certificate, the bucket and these settings from its next start on. */
    void configure(int id, List<String> more) {
        String[] settings = Stream.of(SETTINGS, List.of("security.dir=" + security.broker(id)), more)
                .flatMap(List::stream)
                .toArray(String[]::new);
        brokers.configure(id, bucket.settings(settings));
    }

    SecureUser administrator() {
        return new SecureUser(brokers, security.root());
    }

    /** Adds the user that all clients sign in as. */
    SecureUser addApplication() {
        SecureUser user = administrator().addUser(USER);
        Stream.of("all topic:*", "all group:*", "write transactional-id:*", "describe cluster")
                .forEach(right -> administrator().operator().runs("security grant " + USER + " " + right));
        return user;
    }
}

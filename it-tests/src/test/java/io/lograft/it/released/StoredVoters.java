package io.lograft.it.released;

import io.lograft.it.fixtures.ClusterProcesses;
import io.lograft.it.fixtures.Eventually;
import io.lograft.it.fixtures.Operator;
import io.lograft.it.fixtures.Shell;
import io.lograft.it.hosts.Commands;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The files of three voters at the metadata version of 0.5.0, in a release's {@code voters.tar.gz}. Version 0.5.0 has founded the
 * cluster. The release has then run it without {@code metadata upgrade}. Voter 3 was stopped early, and lacks the later commands
 * and records.
 *
 * <p>{@link #record} has the whole history. To make an archive again, delete it, and run {@link LaggingVoterTest} on Linux with
 * {@code -Dlograft.rewrite=true}.
 */
record StoredVoters(Release release) {
    static final Release FOUNDER = Release.of("0.5.0");
    static final int LAGGING = 3;

    /** Each partition of {@code orders} has the numbers from 1 to this one. The lagging voter has the first third. */
    static final int RECORDS = 30;

    static final int PARTITIONS = 3;

    /** No test listens here, so an address in the stored metadata is never that of a running broker. */
    private static final String FORMER_HOST = "127.0.0.84";

    Path archive() {
        return release.file("voters.tar.gz");
    }

    /** The settings that the brokers were run with. */
    static String[] settings() {
        List<String> settings = new ArrayList<>(Release.KEEPING_OLD_DATA);
        settings.add("offsets.topic.num.partitions=2");
        return settings.toArray(String[]::new);
    }

    /** Puts the brokers' files where {@link ClusterProcesses} expects them under this root. */
    void unpack(Path root) {
        Commands.run("tar", "-xzf", archive().toString(), "-C", root.toString());
    }

    /** Writes the archive, with the brokers and the command line of the releases. */
    void record(Path root) throws IOException, InterruptedException {
        ClusterProcesses brokers = new ClusterProcesses(3).listeningAt(FORMER_HOST);
        try {
            found(brokers, root);
            if (!release.equals(FOUNDER)) {
                brokers.stop(brokers.ids());
                brokers.ids().forEach(id -> brokers.use(id, release));
                brokers.restart(brokers.ids());
                new Operator(brokers).sees("cluster describe", " 0 under-replicated");
            }
            leaveOneBehind(brokers);
        } finally {
            brokers.end();
        }
        // The logs and the lock have the machine's paths and name. A broker creates its reserve of disk space again.
        Commands.run(
                "tar",
                "-czf",
                archive().toString(),
                "--owner=0",
                "--group=0",
                "--numeric-owner",
                "--exclude=broker.out",
                "--exclude=LOG",
                "--exclude=LOG.old.*",
                "--exclude=in_use.lock",
                "--exclude=.reserve",
                "-C",
                root.toString(),
                "broker-1",
                "broker-2",
                "broker-3");
    }

    private static void found(ClusterProcesses brokers, Path root) throws IOException, InterruptedException {
        brokers.ids().forEach(id -> brokers.use(id, FOUNDER));
        brokers.start(root, settings());
        CommandLine lograft = new CommandLine(FOUNDER, brokers.bootstrap());
        lograft.awaits("cluster describe", "metadata version " + FOUNDER.metadataVersion());
        lograft.runs("topic create orders -r 3 -p " + PARTITIONS + " -c max.message.bytes=1111");
        lograft.runs("topic create gone -r 3 -p 1");
        produce(lograft, 1, RECORDS / 3);
        lograft.runs("consume orders --group billing --from-beginning --until-end");
        lograft.awaits("cluster describe", " 0 under-replicated");
    }

    /** The stop and the kill each lead to elections, and to changes of the ISRs. */
    private void leaveOneBehind(ClusterProcesses brokers) throws IOException, InterruptedException {
        brokers.stop(List.of(LAGGING));
        CommandLine lograft = new CommandLine(release, brokers.address(1) + "," + brokers.address(2));
        produce(lograft, RECORDS / 3 + 1, 2 * RECORDS / 3);
        lograft.runs("consume orders --group billing --until-end");
        lograft.runs("topic delete gone");
        lograft.runs("topic create later -r 2 -p 1 -c cleanup.policy=compact");
        lograft.runs("topic alter orders -c max.message.bytes=2222");
        lograft.runs("broker config --set log.segment.bytes=33554432");

        brokers.kill(List.of(2));
        brokers.restart(List.of(2));
        lograft.awaits("cluster describe", " 0 offline, 0 below their minimum");
        produce(lograft, 2 * RECORDS / 3 + 1, RECORDS);
        lograft.pipes("key:value\n", "produce later --key-separator :");
        brokers.stop(List.of(1, 2));
    }

    private static void produce(CommandLine lograft, int first, int last) throws IOException, InterruptedException {
        String lines =
                IntStream.rangeClosed(first, last).mapToObj(i -> i + "\n").collect(Collectors.joining());
        for (int partition = 0; partition < PARTITIONS; partition++) {
            lograft.pipes(lines, "produce orders --partition " + partition);
        }
    }

    /** The command line of a release. */
    private record CommandLine(Release release, String bootstrap) {
        void runs(String line) throws IOException, InterruptedException {
            pipes("", line);
        }

        void awaits(String line, String text) {
            Eventually.holds(
                    Operator.WAIT, line + " says " + text, () -> pipes("", line).contains(text));
        }

        String pipes(String input, String line) throws IOException, InterruptedException {
            List<String> command = new ArrayList<>(List.of(
                    Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                    "-XX:TieredStopAtLevel=1",
                    "-cp",
                    release.classPath(),
                    "io.lograft.cli.Main",
                    "--bootstrap",
                    bootstrap));
            command.addAll(List.of(line.split(" ")));
            return Shell.inRoot()
                    .run(input, Operator.WAIT, command.toArray(String[]::new))
                    .orFail();
        }
    }
}

package io.lograft.it.commands;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.lograft.client.Consumer;
import io.lograft.client.Lograft;
import io.lograft.it.fixtures.Eventually;
import io.lograft.it.fixtures.Shell;
import io.lograft.testing.FreePorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/**
 * {@code bin/lograft} where cron, services and containers start it: with no character set but ASCII, and without some of the
 * standard streams. What lies in Java alone is held by {@code EveryCommandTest} for each command.
 */
@Tag("commands")
@Tag("long")
class SurroundingsTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(90);

    @TempDir
    Path directory;

    private int port;

    @BeforeEach
    void start() throws Exception {
        port = FreePorts.forBrokers(1);
        run("""
            mkdir größe
            cat > größe/broker.properties <<END
            listeners=grpc://127.0.0.1:$port,raft://127.0.0.1:$((port + 1)),http://127.0.0.1:$((port + 2))
            log.dirs=$PWD/größe/log
            metadata.dir=$PWD/größe/metadata
            END
            L broker start --daemon -c größe/broker.properties <&-
            L topic create t -p 1 -r 1
            """).orFail();
    }

    @AfterEach
    void stop() throws Exception {
        run("L broker stop -c größe/broker.properties");
    }

    @Test
    void textIsUtf8WhateverTheLocaleIs() throws Exception {
        assertThat(run("ls größe").orFail()).isEqualTo("broker.properties\nlog\nmetadata\n");
        run("printf 'ä→v\\n' | L produce t --key-separator → --header city=Zürich")
                .orFail();
        assertThat(run("L consume t --until-end --format '%k|%v|%h'").orFail()).isEqualTo("ä|v|city=Zürich\n");

        for (String group : new String[] {"bäro", "böro"}) {
            assertThat(run("L consume t --until-end --group " + group).orFail())
                    .as(group + " is a group of its own")
                    .isEqualTo("v\n");
        }
        assertThat(run("L group list").orFail()).contains("bäro ", "böro ");
        run("printf '1\\n2\\n' > größe.txt; L perf produce t --file größe.txt").orFail();
        assertThat(run("L consume t --until-end --offset 1").orFail()).isEqualTo("1\n2\n");
    }

    @Test
    void standardStreamsMayBeClosedOrFull() throws Exception {
        Shell.Result produced = run("L produce t <&-");
        assertThat(produced.bothOrFail()).isEqualTo("0 records written to t\n");
        for (String output : new String[] {">&-", "> /dev/full"}) {
            Shell.Result listed = run("L topic list " + output);
            assertThat(listed.status()).as(output).isEqualTo(1);
            assertThat(listed.err())
                    .startsWith("error: OUTPUT: cannot write the output: ")
                    .hasLineCount(1);
        }
        assertThat(run("L topic list 2>&-").orFail()).contains("t ");
        assertThat(run("L topic describe none 2>&-").status()).isEqualTo(1);
        assertThat(run("L topic list | head -n 0").orFail()).isEmpty();

        Shell.Result stopped = run("L broker stop -c größe/broker.properties > /dev/full");
        assertThat(stopped.status()).isEqualTo(1);
        assertThat(stopped.errWithout("waiting for "))
                .startsWith("error: OUTPUT: cannot write the output: ")
                .hasLineCount(1);
        assertThat(run("L broker stop -c größe/broker.properties").err())
                .as("it has stopped all the same")
                .startsWith("error: UNAVAILABLE: no broker runs");
    }

    @Test
    void consumePipedToHeadEndsWithoutAnotherRecord() throws Exception {
        run("printf '1\\n2\\n3\\n' | L produce t").orFail();
        assertThat(run("L consume t --from-beginning | head -n 1").orFail()).isEqualTo("1\n");
        assertThat(run("cat größe/log/broker.out").orFail())
                .contains("this is a single-node cluster", "starts as broker 1", "there is no access control");
    }

    @Test
    void eventsAreFollowedAndEachIsPrintedOnce() throws Exception {
        String events = run("""
                timeout 80 %s cluster events --follow > events &
                until grep -q 'topic t ' events; do sleep 0.1; done
                L topic delete t > /dev/null
                until grep -q deleted events; do sleep 0.1; done
                kill $!
                grep -o 'topic t was [a-z]*' events
                """.formatted(Shell.ROOT.resolve("bin/lograft"))).orFail();

        assertThat(events).isEqualTo("topic t was created\ntopic t was deleted\n");
    }

    @Test
    void aSlowReaderOfTheOutputIsNoSilenceOfTheTopic() throws Exception {
        run("seq 200000 | L produce t").orFail();
        assertThat(run("L consume t --from-beginning --timeout-ms 5000 | { read -r first; sleep 7; wc -l; }")
                        .orFail())
                .isEqualTo("199999\n");
    }

    @Test
    void resettingOffsetsAsksForConfirmationAndAddingPartitionsWarnsOfKeys() throws Exception {
        run("echo 1 | L produce t; L consume t --group g --until-end").orFail();
        String reset = " | script -qec '" + Shell.ROOT.resolve("bin/lograft")
                + " group reset-offsets g --to-earliest' /dev/null";
        assertThat(run("echo n" + reset).out()).contains("[y/N]");
        assertThat(run("L consume t --group g --until-end").orFail()).isEmpty();
        run("echo y" + reset).orFail();
        assertThat(run("L consume t --group g --until-end").orFail()).isEqualTo("1\n");
        assertThat(run("L topic add-partitions t --to 2").err())
                .contains("records with a key may now go to a different partition");
    }

    @Test
    void aTakenRaftPortIsOneLineAndHalfAnHttpRequestIsDropped() throws Exception {
        Shell.Result second = run("L broker start --set listeners=grpc://127.0.0.1:$((port + 6)),"
                + "raft://127.0.0.1:$((port + 1)),http://127.0.0.1:$((port + 7))");
        assertThat(second.status()).isEqualTo(1);
        assertThat(second.err())
                .contains("error: PORT_TAKEN: listener raft://127.0.0.1:" + (port + 1))
                .doesNotContain("\tat ");
        assertThat(run("exec 3<> /dev/tcp/127.0.0.1/$((port + 2)); printf 'GET /hea' >&3; cat <&3")
                        .orFail())
                .isEmpty();
    }

    @Test
    void aBrokerWithOneDirectoryAndListenersOnTwoHostsStartsAgain() throws Exception {
        run("""
            L broker stop -c größe/broker.properties
            sed -i -e 's|größe/[a-z]*$|both|' -e 's|raft://127.0.0.1|raft://127.0.0.2|' größe/broker.properties
            L broker start --daemon -c größe/broker.properties
            L topic create t -p 1 -r 1
            echo kept | L produce t
            L broker stop -c größe/broker.properties
            L broker start --daemon -c größe/broker.properties
            """).orFail();
        assertThat(run("L consume t --until-end").orFail()).isEqualTo("kept\n");
    }

    @Test
    void aConsumerLogsWhyItGetsNothing() {
        Queue<String> warnings = new ConcurrentLinkedQueue<>();
        AppenderBase<ILoggingEvent> collector = new AppenderBase<>() {
            @Override
            protected void append(ILoggingEvent event) {
                warnings.add(event.getFormattedMessage());
            }
        };
        collector.start();
        Logger log = (Logger) LoggerFactory.getLogger(Consumer.class);
        log.addAppender(collector);
        try (Lograft here = Lograft.connect("127.0.0.1:" + port);
                Lograft nowhere = Lograft.connect("127.0.0.1:" + (port + 6))) {
            List<Consumer> consumers = List.of(
                    here.consumer("g").subscribe("typo"), nowhere.consumer("g").subscribe("t"));
            Eventually.holds(TIMEOUT, () -> "both have warned: " + warnings, () -> {
                consumers.forEach(consumer -> consumer.poll(Duration.ofMillis(100)));
                return Stream.of("there is no topic 'typo'", "no broker can be reached")
                        .allMatch(warnings.toString()::contains);
            });
        } finally {
            log.detachAppender(collector);
        }
    }

    /** Runs lines of shell, in which L is the command, in the test's directory. From a file, as the JVM may have no UTF-8. */
    private Shell.Result run(String lines) throws Exception {
        Path script = Files.writeString(
                directory.resolve("script"), "L() { " + Shell.ROOT.resolve("bin/lograft") + " \"$@\"; }\n" + lines);
        return Shell.asBuilt()
                .in(directory)
                .with("LOGRAFT_BOOTSTRAP", "127.0.0.1:" + port)
                .with("port", Integer.toString(port))
                .with("LANG", "")
                .with("LC_ALL", "C")
                .run(TIMEOUT, "bash", "-e", script.toString());
    }
}

package io.lograft.broker.console;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.broker.http.WebRequest;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ConsoleAccessTest {
    @ParameterizedTest
    @CsvSource(textBlock = """
            # listener, client,    server,    Host,               reads, changes
            localhost,  127.0.0.1, 127.0.0.1, localhost:7402,     true,  true
            ::1,        ::1,       ::1,       [::1]:7402,         true,  true
            localhost,  127.0.0.1, 127.0.0.1, other.invalid:7402, false, false
            '',         127.0.0.1, 127.0.0.1, other.invalid:7402, true,  false
            '',         127.0.0.1, 127.0.0.1, 192.0.2.1:8080,     true,  false
            '',         192.0.2.9, 192.0.2.1, localhost:7402,     true,  false
            host1,      192.0.2.9, 192.0.2.1, host1:7402,         true,  false
            host1,      192.0.2.1, 192.0.2.1, host1:7402,         true,  true
            """)
    void onlyABrowserOnThisMachineChangesSomething(
            String listener, String client, String server, String host, boolean reads, boolean changes) {
        ConsoleAccess access = new ConsoleAccess(true, listener, "broker.test", List.of(), false);
        WebRequest.Link link =
                new WebRequest.Link(InetAddress.ofLiteral(client), InetAddress.ofLiteral(server), Optional.empty());
        WebRequest visit = new WebRequest("GET", "/", "", Map.of("host", List.of(host)), "", link);

        assertThat(access.mayRead(visit)).isEqualTo(reads);
        assertThat(access.mayChange(visit)).isEqualTo(changes);
    }
}

package io.lograft.broker.console;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.lograft.broker.http.RequestOrigin;
import io.lograft.broker.http.WebRequest;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ConsoleAccessPolicyTest {
    private static final String[] BROWSER = {"user-agent", "Mozilla/5.0", "accept-language", "en"};
    private static final ConsoleAccessPolicy OPEN = new ConsoleAccessPolicy(true, "", "broker.test", List.of(), false);

    @ParameterizedTest
    @CsvSource(textBlock = """
            # listener, client,    server,    Host,               reads, changes
            localhost,  127.0.0.1, 127.0.0.1, localhost:7402,     true,  true
            ::1,        ::1,       ::1,       [::1]:7402,         true,  true
            localhost,  127.0.0.1, 127.0.0.1, other.invalid:7402, false, false
            '',         127.0.0.1, 127.0.0.1, other.invalid:7402, false, false
            '',         127.0.0.1, 127.0.0.1, 192.0.2.1:8080,     true,  false
            '',         192.0.2.9, 192.0.2.1, localhost:7402,     true,  false
            host1,      192.0.2.9, 192.0.2.1, host1:7402,         true,  false
            host1,      192.0.2.1, 192.0.2.1, host1:7402,         true,  true
            host1,      192.0.2.1, 192.0.2.1, other.invalid:7402, false, false
            """)
    void onlyABrowserOnThisMachineChangesSomething(
            String listener, String client, String server, String host, boolean reads, boolean changes) {
        ConsoleAccessPolicy access = new ConsoleAccessPolicy(true, listener, "broker.test", List.of(), false);
        WebRequest visit = request(client, server, host, BROWSER);

        assertThat(access.mayRead(visit)).isEqualTo(reads);
        assertThat(access.mayChange(visit)).isEqualTo(changes);
    }

    @ParameterizedTest
    @CsvSource(textBlock = """
            lograft:7402,                     true
            Broker.Test:7402,                 true
            broker.test.,                     true
            lograft.shop.svc.cluster.local,   true
            [2001:db8::1]:7402,               true
            console.test,                     true
            other.invalid,                    false
            other.invalid.:7402,              false
            localhost.other.invalid,          false
            127.0.0.1.other.invalid,          false
            broker.test.other.invalid,        false
            shop.svc.other.invalid,           false
            """)
    void aNameThatAStrangerCanPointAtTheBrokerIsRefused(String host, boolean isServed) {
        ConsoleAccessPolicy access = new ConsoleAccessPolicy(true, "", "broker.test", List.of("console.test"), true);
        WebRequest visit = remote(host, BROWSER);

        assertThat(access.mayRead(visit)).isEqualTo(isServed);
        assertThat(access.mayChange(visit)).isEqualTo(isServed);
    }

    @Test
    void aScriptReadsUnderAnyNameButAPageCannotPassForOne() {
        assertThat(OPEN.mayRead(remote("other.invalid", "user-agent", "curl/8")))
                .isTrue();
        assertThat(OPEN.mayRead(remote("other.invalid", "user-agent", "curl/8", "accept-language", "")))
                .isFalse();
    }

    @Test
    void aStarAllowsReadsUnderAnyNameButNoChanges() {
        ConsoleAccessPolicy access = new ConsoleAccessPolicy(true, "", "broker.test", List.of("*"), true);

        assertThat(access.mayRead(remote("other.invalid", BROWSER))).isTrue();
        assertThat(access.mayChange(remote("other.invalid", BROWSER))).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "null", "http://other.invalid", "http://localhost:8080", "http://localhost:74020"})
    void aChangeMustComeFromTheConsolesOwnPage(String origin) {
        assertThat(RequestOrigin.of(remote("localhost:7402", "origin", origin))).isEqualTo(RequestOrigin.OTHER_PAGE);
        assertThat(RequestOrigin.of(remote("localhost:7402", "origin", "http://localhost:7402")))
                .isEqualTo(RequestOrigin.OWN_PAGE);
    }

    @ParameterizedTest
    @CsvSource({"cross-site, OTHER_PAGE", "same-site, OTHER_PAGE", "same-origin, OWN_PAGE", "none, NO_PAGE"})
    void theBrowserSaysWhetherAnotherPageAsks(String site, RequestOrigin origin) {
        assertThat(RequestOrigin.of(remote("localhost", "sec-fetch-site", site)))
                .isEqualTo(origin);
    }

    private static WebRequest remote(String host, String... headers) {
        return request("192.0.2.9", "192.0.2.1", host, headers);
    }

    private static WebRequest request(String client, String server, String host, String... more) {
        Map<String, List<String>> headers = new HashMap<>(Map.of("host", List.of(host)));
        for (int i = 0; i < more.length; i += 2) {
            headers.put(more[i], List.of(more[i + 1]));
        }
        WebRequest.Link link = new WebRequest.Link(
                InetAddress.ofLiteral(client), InetAddress.ofLiteral(server), Optional.empty(), () -> false);
        return new WebRequest("GET", "/", headers, ByteString.EMPTY, link);
    }
}

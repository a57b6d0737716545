package io.lograft.it.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.access.AccessRule;
import io.lograft.access.Operation;
import io.lograft.client.tls.TlsFiles;
import io.lograft.it.fixtures.Curl;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Every route of the rest:// listener, with TLS, ACLs and quotas. */
abstract class RestCases {
    private static final String JSON = "Content-Type: application/vnd.kafka.json.v2+json";
    private static final String BATCH = "{\"records\":[{\"value\":1}]}";

    private final SecureCluster cluster = SecureClusterTest.cluster();

    @Test
    void noRouteServesAStrangerOrTakesAPasswordInPlaintext() throws Exception {
        cluster.userWithTopic("rest-known");
        Curl plain = Curl.at(cluster.brokers, 1).with("-H", "Authorization: " + SecureCluster.basic("rest-known"));

        for (Curl curl : List.of(stranger(), stranger().with("--user", "rest-known:wrong"), plain)) {
            for (String path :
                    List.of("/openapi.json", "/topics", "/topics/rest-known/partitions/0/records?offset=0")) {
                curl.get(path).assertIs(401, "UNAUTHENTICATED");
            }
            for (String path : List.of(
                    "/topics/rest-known", "/topics/rest-known/records", "/queues/q/receive", "/queues/q/settle")) {
                curl.with("-H", JSON).post(path, BATCH).assertIs(401, "UNAUTHENTICATED");
            }
        }
    }

    @Test
    void eachRouteNeedsItsRights() throws Exception {
        cluster.operator.runs("topic create rest-acl -r 2");
        cluster.operator.runs("queue create rest-queue --topic rest-acl");
        Curl user = as("rest-user");
        Curl groupOnly = as("rest-worker");
        String read = "/topics/rest-acl/partitions/0/records?offset=0";
        String receive = "/queues/rest-queue/receive?timeout=30000";

        assertThat(user.get("/topics").json().toString()).isEqualTo("[]");
        user.with("-H", JSON).post("/topics/rest-acl", BATCH).assertIs(403, "TOPIC_AUTHORIZATION_FAILED");
        user.post("/topics/rest-acl/records", "x").assertIs(403, "TOPIC_AUTHORIZATION_FAILED");
        user.post("/topics/rest-acl/records?producer=p&sequence=1", "x").assertIs(403);
        user.post("/topics/rest-absent/records", "x").assertIs(403);
        user.post("/topics/rest-acl/records?split=lines&on_error=skip", "").assertIs(403);
        user.get("/topics/rest-acl/partitions/0/offsets").assertIs(403, "TOPIC_AUTHORIZATION_FAILED");
        cluster.awaitSaid("\"request\":\"WriteBatch\"");

        cluster.put(AccessRule.allow("rest-user", Operation.WRITE, "rest-acl"));
        user.get("/topics").assertIs(200, "[\"rest-acl\"]");
        user.with("-H", JSON).post("/topics/rest-acl", BATCH).assertIs(200, "\"offset\":0");
        user.post("/topics/rest-acl/records?producer=p&sequence=1", "x").assertIs(200, "\"offset\":1");
        user.get(read).assertIs(403, "TOPIC_AUTHORIZATION_FAILED");

        cluster.put(AccessRule.allow("rest-user", Operation.READ, "rest-acl"));
        user.get(read).assertIs(200, "\"value\":1");
        user.post(receive, "").assertIs(403, "GROUP_AUTHORIZATION_FAILED");
        user.post("/queues/rest-queue/settle?action=ack&receipt=r", "").assertIs(403, "GROUP_AUTHORIZATION_FAILED");

        cluster.operator.runs("security grant rest-user read group:rest-queue");
        cluster.operator.runs("security grant rest-worker read group:rest-queue");
        cluster.settle();
        groupOnly.post(receive + "&topic=rest-acl", "").assertIs(403, "TOPIC_AUTHORIZATION_FAILED");
        // The queue's own topic is hidden from this user.
        groupOnly.post(receive, "").assertIs(403, "TOPIC_AUTHORIZATION_FAILED");
        String ack =
                "{\"action\":\"ack\",\"receipt\":\"" + user.post(receive, "").field("receipt") + "\"}";
        groupOnly.post("/queues/rest-queue/settle", ack).assertIs(403, "TOPIC_AUTHORIZATION_FAILED");
        user.post("/queues/rest-queue/settle", ack).assertIs(200);
    }

    @Test
    void theConsolesCookieDoesNotAuthenticateRestRequests() throws Exception {
        Path jar = cluster.root.resolve("cookies");
        cluster.userWithTopic("rest-cookie");
        String console = "https://" + cluster.brokers.httpAddress(2);
        Curl browser = new Curl(console, stranger().options()).with("--cookie", jar.toString());
        browser.with(
                        "--cookie-jar",
                        jar.toString(),
                        "-H",
                        "Origin: " + console,
                        "-H",
                        "Authorization: " + SecureCluster.basic("rest-cookie"))
                .post("/api/sign-in", "")
                .assertIs(200);

        browser.get("/api/topics").assertIs(200);
        stranger().with("--cookie", jar.toString()).get("/topics").assertIs(401);
    }

    @Test
    void aUsedUpQuotaRefusesAWholeRequestAndSaysHowLongToWait() throws Exception {
        cluster.userWithTopic("rest-loud");
        Curl user = stranger().with("-H", "Authorization: " + SecureCluster.basic("rest-loud"), "--include");
        String write = "/topics/rest-loud/records?split=lines";
        String read = "/topics/rest-loud/partitions/0/records?offset=0";
        cluster.operator.runs("security quota set --user rest-loud producer_byte_rate=100 consumer_byte_rate=100");
        cluster.settle();

        user.post(write, ("x".repeat(200) + "\n").repeat(3_000)).assertIs(200, "\"offset\":2999}");
        user.post(write, "x").assertIs(429, "Retry-After: ");
        user.get(read).assertIs(200, "Lograft-High-Watermark: 3000");
        user.get(read).assertIs(429, "Retry-After: ");
    }

    private Curl as(String user) throws Exception {
        return stranger().with("-H", "Authorization: Bearer " + cluster.token(user, Duration.ofMinutes(10)));
    }

    private Curl stranger() {
        return new Curl(
                "https://" + cluster.brokers.restAddress(2),
                List.of(
                        "--cacert",
                        cluster.files.root().resolve(TlsFiles.AUTHORITIES).toString()));
    }
}

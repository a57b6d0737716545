package io.lograft.it.console;

import com.nimbusds.jose.jwk.Curve;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWKSet;
import com.nimbusds.jose.jwk.gen.ECKeyGenerator;
import io.lograft.it.fixtures.BrowserScripts;
import io.lograft.it.fixtures.ClusterProcesses;
import io.lograft.it.fixtures.Operator;
import io.lograft.it.fixtures.Shell;
import io.lograft.testing.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** The console of a secure cluster as a team uses it: behind one address, with few rights, and with its own provider. */
@Tag("console")
@Tag("chromium")
@Tag("long")
class TeamConsoleTest {
    @RegisterExtension
    final ClusterProcesses brokers = new ClusterProcesses(2);

    @TempDir
    Path directory;

    @Test
    void eachKindOfUserWorksBehindALoadBalancer() throws Exception {
        Shell node = BrowserScripts.shell();
        Operator admin = start("console.contact=the platform team");
        for (String user : List.of("boss", "mia", "nora")) {
            admin.runs("security user add " + user + " --generate");
        }

        BrowserScripts.assertPass(
                node.with("CONSOLE", "https://shop-lograft.default.svc:" + FreePorts.one())
                        .with("BROKERS", brokers.httpAddress(1) + "," + brokers.httpAddress(2))
                        .with("USERS", directory.resolve("security/users").toString()),
                "team.test.js");
    }

    @Test
    void providersWithOtherHabitsWorkWithTheSettingsOfTheManual() throws Exception {
        Shell node = BrowserScripts.shell();
        ECKey issuerKey = new ECKeyGenerator(Curve.P_256).generate();
        Path published = Files.writeString(directory.resolve("keys.json"), new JWKSet(issuerKey).toString());
        String issuer = "http://127.0.0.1:" + FreePorts.one();
        brokers.configure(1, "console.oidc.id.token.enable=true");
        brokers.configure(
                2,
                "console.oidc.authorization.endpoint.url=" + issuer + "/authorize?audience=lograft",
                "console.oidc.token.endpoint.url=" + issuer + "/token");
        start(
                "sasl.oauthbearer.jwks.endpoint.url=" + published.toUri(),
                "sasl.oauthbearer.expected.issuer=" + issuer,
                "sasl.oauthbearer.expected.audience=lograft",
                "sasl.oauthbearer.groups.claim.name=groups",
                "console.oidc.client.id=console");

        BrowserScripts.assertPass(
                node.with("CONSOLE", "https://" + brokers.httpAddress(1))
                        .with("WITH_AUDIENCE", "https://" + brokers.httpAddress(2))
                        .with("ISSUER", issuer)
                        .with("ISSUER_KEY", issuerKey.toJSONString()),
                "providers.test.js");
    }

    private Operator start(String... settings) throws IOException {
        Path files = directory.resolve("security");
        Operator admin = new Operator(brokers, files.toString());
        admin.runs("security init");
        brokers.start(
                directory,
                Stream.concat(Stream.of("security.dir=" + files), Stream.of(settings))
                        .toArray(String[]::new));
        admin.runs(
                "apply", Files.writeString(directory.resolve("teams.yaml"), """
                topics: [{name: billing-invoices}, {name: shipping}]
                roles: [{name: admin, members: [boss]}, {name: billing, members: [mia, Group:/billing]}]
                acls:
                  - {principal: Role:billing, allow: [read, write], resources: topic:billing-*}
                  - {principal: Role:billing, allow: read, resources: group:billing-*}
                """).toString());
        return admin;
    }
}

package io.lograft.it.security;

import static io.lograft.it.schema.RegistryCalls.labelled;
import static org.assertj.core.api.Assertions.assertThat;

import io.lograft.it.fixtures.Operator;
import io.lograft.it.schema.RegistryCalls;
import io.lograft.model.SchemaDefinition;
import java.net.http.HttpClient;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The schema registry's port with TLS, passwords and tokens. */
abstract class SchemaCases {
    private final SecureCluster cluster = SecureClusterTest.cluster();

    @Test
    void aUserReachesOnlyTheSchemasOfTheirTopicsAndSubjects() throws Exception {
        Operator own =
                new Operator(cluster.brokers, cluster.userWithTopic("schemer").toString());
        String foreign = Integer.toString(cluster.admin()
                .admin()
                .schemas()
                .register("foreign-value", SchemaDefinition.of("AVRO", labelled("foreign")))
                .id());
        try (HttpClient https = new SecureUser(cluster.brokers, cluster.files.root()).https()) {
            String url = "https://" + cluster.brokers.registryAddress(2);
            RegistryCalls user = new RegistryCalls(https, url, Optional.of(SecureCluster.basic("schemer")));
            RegistryCalls byToken = new RegistryCalls(
                    https, url, Optional.of("Bearer " + cluster.token("schemer", Duration.ofMinutes(5))));
            RegistryCalls stranger = new RegistryCalls(https, url, Optional.empty());

            int id = user.register("schemer-value", labelled("own")).id();

            assertThat(byToken.read("/schemas/ids/" + id).schema()).isEqualTo(labelled("own"));
            assertThat(user.read("/subjects").body()).isEqualTo("[\"schemer-value\"]");
            assertThat(user.read("/schemas/ids/" + foreign).status()).isEqualTo(403);
            assertThat(own.tries("schema describe --id " + foreign).err()).contains("SUBJECT_AUTHORIZATION_FAILED");
            assertThat(user.send("DELETE", "/subjects/schemer-value", "").status())
                    .isEqualTo(403);
            assertThat(stranger.read("/schemas/ids/" + id).status()).isEqualTo(401);
            assertThat(stranger.read("/associations/resources/-/schemer").status())
                    .isEqualTo(404);
            assertThat(RegistryCalls.of(cluster.brokers, 2).read("/subjects").status())
                    .isEqualTo(401);
            cluster.awaitSaid("with the id " + id);

            cluster.operator.runs("security grant schemer describe subject:foreign-*");
            cluster.settle();
            assertThat(user.read("/schemas/ids/" + foreign).schema()).isEqualTo(labelled("foreign"));
        }
    }
}

package io.lograft.bench.wide;

import static io.lograft.bench.wide.WideRow.CALLS;
import static io.lograft.bench.wide.WideRow.both;

import io.lograft.bench.cluster.BenchClusterSpec;
import io.lograft.bench.cluster.BenchWait;
import io.lograft.bench.load.KafkaLoadDriver;
import io.lograft.bench.run.BenchTrial;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.apache.kafka.common.security.scram.ScramLoginModule;

/** The rows for signing in and for ACLs, on brokers with TLS. */
final class SecurityRows {
    private static final BenchClusterSpec SECURE =
            new BenchClusterSpec(3, BenchClusterSpec.Hardware.LOCAL, BenchClusterSpec.Security.TLS_AND_USERS, Map.of());
    private static final String PASSWORD = "password-of-the-benchmark";

    private SecurityRows() {}

    static List<WideRow> all() {
        return List.of(
                both(
                                "connections with a client certificate",
                                CALLS,
                                trial -> connect(trial, trial.brokers().kafkaClientSettings()))
                        .on(SECURE),
                both("sign-ins with SCRAM over TLS", CALLS, SecurityRows::signIn)
                        .on(SECURE),
                both("an ACL is created and deleted", CALLS, SecurityRows::changeAcl)
                        .on(SECURE),
                both("listing 2,000 ACLs", CALLS, SecurityRows::listAcls).on(SECURE));
    }

    private static void signIn(BenchTrial trial) throws Exception {
        if (trial.brokers().claimFixture("user")) {
            ScramCredentialInfo scram = new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_512, 4096);
            RowClients.admin(trial)
                    .alterUserScramCredentials(List.of(new UserScramCredentialUpsertion("reader", scram, PASSWORD)))
                    .all()
                    .get();
            // A broker that does not know the user yet would refuse the sign-in.
            Thread.sleep(2_000);
        }
        Map<String, Object> settings = trial.brokers().kafkaClientSettings();
        settings.keySet().removeIf(name -> name.startsWith("ssl.key"));
        settings.putAll(Map.of(
                "bootstrap.servers",
                trial.brokers().saslAddresses(),
                "security.protocol",
                "SASL_SSL",
                "sasl.mechanism",
                "SCRAM-SHA-512",
                "sasl.jaas.config",
                ScramLoginModule.class.getName() + " required username=\"reader\" password=\"" + PASSWORD + "\";"));
        connect(trial, settings);
    }

    /** Each call opens a new client, which asks for the metadata and closes. */
    private static void connect(BenchTrial trial, Map<String, Object> settings) throws Exception {
        KafkaLoadDriver client = new KafkaLoadDriver(settings);
        RowLoads.repeat(
                trial,
                4,
                _ -> RowLoads.call(() -> {
                    try (KafkaConsumer<byte[], byte[]> consumer = client.consumer(Map.of())) {
                        consumer.listTopics();
                    }
                }));
    }

    private static void changeAcl(BenchTrial trial) throws Exception {
        Admin admin = RowClients.admin(trial);
        RowLoads.repeat(trial, () -> {
            AclBinding acl = acl(trial.newName(), "User:writer");
            admin.createAcls(List.of(acl)).all().get();
            RowLoads.expect(
                    "deleted ACLs",
                    1,
                    admin.deleteAcls(List.of(acl.toFilter())).all().get().size());
        });
    }

    private static void listAcls(BenchTrial trial) throws Exception {
        Admin admin = RowClients.admin(trial);
        List<AclBinding> acls = RowFixtures.names("team-", trial.options().scaled(2_000)).stream()
                .map(topic -> acl(topic, "User:reader"))
                .toList();
        Callable<Long> count = () -> admin.describeAcls(AclBindingFilter.ANY).values().get().stream()
                .filter(acl -> acl.pattern().name().startsWith("team-"))
                .count();
        if (trial.brokers().claimFixture("ACLs")) {
            admin.createAcls(acls).all().get();
            BenchWait.await("all ACLs are listed", () -> count.call() == acls.size());
            RowLoads.awaitQuiet(trial);
        }
        RowLoads.repeat(trial, () -> RowLoads.expect("ACLs", acls.size(), count.call()));
    }

    private static AclBinding acl(String topic, String principal) {
        return new AclBinding(
                new ResourcePattern(ResourceType.TOPIC, topic, PatternType.LITERAL),
                new AccessControlEntry(principal, "*", AclOperation.READ, AclPermissionType.ALLOW));
    }
}

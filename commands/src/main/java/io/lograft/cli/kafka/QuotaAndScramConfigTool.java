package io.lograft.cli.kafka;

import static io.lograft.cli.kafka.KafkaToolClients.await;

import io.lograft.cli.kafka.TranslatedKafkaCommand.Work;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.DescribeUserScramCredentialsResult;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialAlteration;
import org.apache.kafka.clients.admin.UserScramCredentialDeletion;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.quota.ClientQuotaFilter;
import org.apache.kafka.common.quota.ClientQuotaFilterComponent;

/**
 * The part of {@code kafka-configs.sh} that describes and alters the quotas of users, clients and IP addresses, and
 * users' SCRAM credentials.
 */
record QuotaAndScramConfigTool(List<ConfigToolEntity> entities) {
    private static final Pattern CREDENTIAL = Pattern.compile("(?s)(?:iterations=(-1|[0-9]{1,9}),)?password=(.+)");
    private static final int ITERATIONS = 4096;

    void describe(KafkaToolClients clients, PrintStream out) {
        ClientQuotaFilter filter = ClientQuotaFilter.containsOnly(
                entities.stream().map(QuotaAndScramConfigTool::component).toList());
        await(clients.admin().describeClientQuotas(filter).entities()).entrySet().stream()
                .map(quotas -> "Quota configs for " + title(quotas.getKey()) + " are "
                        + new TreeMap<>(quotas.getValue())
                                .entrySet().stream().map(Object::toString).collect(Collectors.joining(", ")))
                .sorted()
                .forEach(out::println);
        if (hasPasswords()) {
            DescribeUserScramCredentialsResult result = clients.admin()
                    .describeUserScramCredentials(
                            entities.get(0).name().stream().toList());
            for (String user : await(result.users()).stream().sorted().toList()) {
                out.println("SCRAM credential configs for user-principal '" + user + "' are "
                        + await(result.description(user)).credentialInfos().stream()
                                .map(info -> info.mechanism().mechanismName() + "=iterations=" + info.iterations())
                                .collect(Collectors.joining(", ")));
            }
        }
    }

    private boolean hasPasswords() {
        return entities.size() == 1
                && entities.get(0).type().equals("users")
                && !entities.get(0).isDefault();
    }

    private static ClientQuotaFilterComponent component(ConfigToolEntity entity) {
        if (entity.isDefault()) {
            return ClientQuotaFilterComponent.ofDefaultEntity(type(entity));
        }
        return entity.name()
                .map(name -> ClientQuotaFilterComponent.ofEntity(type(entity), name))
                .orElseGet(() -> ClientQuotaFilterComponent.ofEntityType(type(entity)));
    }

    private static String type(ConfigToolEntity entity) {
        return entity.type().equals("clients") ? ClientQuotaEntity.CLIENT_ID : entity.singular();
    }

    private static String title(ClientQuotaEntity entity) {
        return Stream.of(ClientQuotaEntity.USER, ClientQuotaEntity.CLIENT_ID, ClientQuotaEntity.IP)
                .filter(entity.entries()::containsKey)
                .map(type -> {
                    String word = type.equals(ClientQuotaEntity.USER) ? "user-principal" : type;
                    String name = entity.entries().get(type);
                    return name == null ? "the default " + word : word + " '" + name + "'";
                })
                .collect(Collectors.joining(", "));
    }

    Work alteration(ConfigTool.Change change) {
        List<String> keys = Stream.concat(change.set().keySet().stream(), change.deleted().stream())
                .toList();
        if (keys.stream().noneMatch(QuotaAndScramConfigTool::isMechanism)) {
            return quotas(change);
        }
        if (!hasPasswords() || !keys.stream().allMatch(QuotaAndScramConfigTool::isMechanism)) {
            throw new KafkaToolUsageException(
                    "SCRAM credentials belong to one named user, and are changed apart from quotas");
        }
        return passwords(change);
    }

    private static boolean isMechanism(String key) {
        return ScramMechanism.fromMechanismName(key) != ScramMechanism.UNKNOWN;
    }

    private Work quotas(ConfigTool.Change change) {
        Map<String, String> names = new HashMap<>();
        entities.forEach(entity -> names.put(
                type(entity), entity.isDefault() ? null : entity.name().orElseThrow()));
        List<ClientQuotaAlteration.Op> operations = new ArrayList<>();
        change.set().forEach((key, value) -> operations.add(new ClientQuotaAlteration.Op(key, rate(key, value))));
        change.deleted().forEach(key -> operations.add(new ClientQuotaAlteration.Op(key, null)));
        ClientQuotaAlteration alteration = new ClientQuotaAlteration(new ClientQuotaEntity(names), operations);
        return (clients, out) ->
                await(clients.admin().alterClientQuotas(List.of(alteration)).all());
    }

    private static double rate(String key, String value) {
        try {
            return Double.parseDouble(value);
        } catch (NumberFormatException e) {
            throw new KafkaToolUsageException(
                    key + " is neither SCRAM-SHA-256, SCRAM-SHA-512, nor a quota with a number as its value");
        }
    }

    private Work passwords(ConfigTool.Change change) {
        String user = entities.get(0).name().orElseThrow();
        List<UserScramCredentialAlteration> alterations = new ArrayList<>();
        change.set().forEach((key, value) -> {
            Matcher parts = CREDENTIAL.matcher(value);
            if (!parts.matches()) {
                throw new KafkaToolUsageException(key + " is not like [iterations=8192,password=secret]");
            }
            int iterations = parts.group(1) == null ? -1 : Integer.parseInt(parts.group(1));
            ScramCredentialInfo info = new ScramCredentialInfo(
                    ScramMechanism.fromMechanismName(key), iterations < 0 ? ITERATIONS : iterations);
            alterations.add(new UserScramCredentialUpsertion(user, info, parts.group(2)));
        });
        change.deleted()
                .forEach(key ->
                        alterations.add(new UserScramCredentialDeletion(user, ScramMechanism.fromMechanismName(key))));
        return (clients, out) ->
                await(clients.admin().alterUserScramCredentials(alterations).all());
    }
}

package io.lograft.broker.kafka.security;

import io.lograft.access.Scram;
import io.lograft.access.StoredPassword;
import io.lograft.broker.kafka.connection.KafkaRequestContext;
import io.lograft.broker.kafka.mapping.KafkaErrors;
import io.lograft.broker.kafka.mapping.KafkaMetadataView;
import io.lograft.broker.kafka.mapping.RequestDuplicateKeyFinder;
import io.lograft.broker.service.UserAclQuotaChangeService;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData.ScramCredentialDeletion;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData.ScramCredentialUpsertion;
import org.apache.kafka.common.message.AlterUserScramCredentialsResponseData;
import org.apache.kafka.common.message.AlterUserScramCredentialsResponseData.AlterUserScramCredentialsResult;
import org.apache.kafka.common.message.DescribeUserScramCredentialsRequestData;
import org.apache.kafka.common.message.DescribeUserScramCredentialsRequestData.UserName;
import org.apache.kafka.common.message.DescribeUserScramCredentialsResponseData;
import org.apache.kafka.common.message.DescribeUserScramCredentialsResponseData.CredentialInfo;
import org.apache.kafka.common.message.DescribeUserScramCredentialsResponseData.DescribeUserScramCredentialsResult;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/**
 * Handles Kafka's DescribeUserScramCredentials and AlterUserScramCredentials requests. The changes for one user are
 * atomic.
 */
public record ScramCredentialHandlers(KafkaMetadataView cluster, UserAclQuotaChangeService changes) {
    /** Kafka numbers them from 1. */
    private static final List<Scram> MECHANISMS = List.of(Scram.SHA_256, Scram.SHA_512);

    public void describe(KafkaRequestContext call) {
        DescribeUserScramCredentialsRequestData request = call.request();
        Stream<String> users = request.users() == null || request.users().isEmpty()
                ? cluster.access(StoredPassword.class).map(StoredPassword::user)
                : request.users().stream().map(UserName::name);
        Set<String> repeated =
                RequestDuplicateKeyFinder.in(Objects.requireNonNullElse(request.users(), List.of()), UserName::name);
        call.respond(new DescribeUserScramCredentialsResponseData()
                .setResults(users.distinct()
                        .map(user -> repeated.contains(user)
                                ? new DescribeUserScramCredentialsResult()
                                        .setUser(user)
                                        .setErrorCode(Errors.DUPLICATE_RESOURCE.code())
                                        .setErrorMessage("the request names the user twice")
                                : described(user, stored(call, user)))
                        .toList()));
    }

    private static DescribeUserScramCredentialsResult described(String user, List<StoredPassword> passwords) {
        DescribeUserScramCredentialsResult result = new DescribeUserScramCredentialsResult().setUser(user);
        passwords.forEach(password -> result.credentialInfos()
                .add(new CredentialInfo()
                        .setMechanism((byte) (MECHANISMS.indexOf(password.scram()) + 1))
                        .setIterations(password.iterations())));
        return passwords.isEmpty()
                ? result.setErrorCode(Errors.RESOURCE_NOT_FOUND.code()).setErrorMessage("the user has no password")
                : result;
    }

    public void alter(KafkaRequestContext call) {
        AlterUserScramCredentialsRequestData request = call.request();
        Map<String, List<ScramCredentialUpsertion>> put =
                request.upsertions().stream().collect(Collectors.groupingBy(ScramCredentialUpsertion::name));
        Map<String, List<ScramCredentialDeletion>> removed =
                request.deletions().stream().collect(Collectors.groupingBy(ScramCredentialDeletion::name));
        call.respondWith(KafkaRequestContext.all(
                Stream.concat(put.keySet().stream(), removed.keySet().stream())
                        .distinct()
                        .map(user -> alter(
                                call, user, put.getOrDefault(user, List.of()), removed.getOrDefault(user, List.of())))
                        .toList(),
                all -> new AlterUserScramCredentialsResponseData().setResults(all)));
    }

    private CompletableFuture<AlterUserScramCredentialsResult> alter(
            KafkaRequestContext call,
            String user,
            List<ScramCredentialUpsertion> put,
            List<ScramCredentialDeletion> removed) {
        AlterUserScramCredentialsResult result = new AlterUserScramCredentialsResult().setUser(user);
        try {
            if (user.isEmpty()) {
                throw Errors.UNACCEPTABLE_CREDENTIAL.exception("the user's name is empty");
            }
            return changes.alter(
                            call.caller(),
                            put.stream()
                                    .map(each -> StoredPassword.of(
                                            user,
                                            scram(each.mechanism()),
                                            each.iterations(),
                                            each.salt(),
                                            each.saltedPassword()))
                                    .toList(),
                            removed.stream()
                                    .map(each -> present(stored(call, user), scram(each.mechanism())))
                                    .toList())
                    .thenApply(reply -> result.setErrorCode(
                                    KafkaErrors.code(ApiKeys.ALTER_USER_SCRAM_CREDENTIALS, reply.error()))
                            .setErrorMessage(reply.isOk() ? null : reply.message()));
        } catch (ApiException | IllegalArgumentException wrong) {
            Errors error = wrong instanceof ApiException ? Errors.forException(wrong) : Errors.UNACCEPTABLE_CREDENTIAL;
            return CompletableFuture.completedFuture(
                    result.setErrorCode(error.code()).setErrorMessage(wrong.getMessage()));
        }
    }

    private static List<StoredPassword> stored(KafkaRequestContext call, String user) {
        return call.caller().authorizer().acls().passwords(user);
    }

    private static StoredPassword present(List<StoredPassword> passwords, Scram scram) {
        return passwords.stream()
                .filter(password -> password.scram() == scram)
                .findFirst()
                .orElseThrow(
                        () -> Errors.RESOURCE_NOT_FOUND.exception("the user has no password for " + scram.mechanism()));
    }

    private static Scram scram(byte number) {
        if (number < 1 || number > MECHANISMS.size()) {
            throw Errors.UNSUPPORTED_SASL_MECHANISM.exception("unknown SCRAM mechanism " + number);
        }
        return MECHANISMS.get(number - 1);
    }
}

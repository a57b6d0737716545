package io.lograft.broker.kafka.security;

import io.lograft.access.Quota;
import io.lograft.broker.access.Caller;
import io.lograft.broker.kafka.connection.KafkaRequestContext;
import io.lograft.broker.kafka.mapping.KafkaErrors;
import io.lograft.broker.kafka.mapping.KafkaMetadataView;
import io.lograft.broker.service.UserAclQuotaChangeService;
import io.lograft.metadata.command.MetadataCommandReply;
import io.lograft.model.ErrorCode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.kafka.common.message.DescribeClientQuotasRequestData;
import org.apache.kafka.common.message.DescribeClientQuotasRequestData.ComponentData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.requests.AlterClientQuotasRequest;
import org.apache.kafka.common.requests.AlterClientQuotasResponse;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.requests.DescribeClientQuotasRequest;
import org.apache.kafka.common.requests.DescribeClientQuotasResponse;

/**
 * Handles Kafka's DescribeClientQuotas and AlterClientQuotas requests, for users and client ids. In these messages a
 * null name means the default entity.
 */
public record QuotaHandlers(KafkaMetadataView cluster, UserAclQuotaChangeService changes) {
    public void describe(KafkaRequestContext call) {
        DescribeClientQuotasRequestData request = call.request();
        Map<ClientQuotaEntity, Map<String, Double>> found = new HashMap<>();
        cluster.access(Quota.class).forEach(quota -> {
            Map<String, String> parts = parts(quota.owner());
            if (request.components().stream().allMatch(wanted -> matches(wanted, parts))
                    && (!request.strict()
                            || parts.size() == request.components().size())) {
                found.computeIfAbsent(new ClientQuotaEntity(parts), first -> new HashMap<>())
                        .put(quota.kind().word(), quota.value());
            }
        });
        call.respond(DescribeClientQuotasResponse.fromQuotaEntities(found, 0).data());
    }

    private static boolean matches(ComponentData wanted, Map<String, String> parts) {
        return parts.containsKey(wanted.entityType())
                && switch (wanted.matchType()) {
                    case DescribeClientQuotasRequest.MATCH_TYPE_EXACT ->
                        Objects.equals(wanted.match(), parts.get(wanted.entityType()));
                    case DescribeClientQuotasRequest.MATCH_TYPE_DEFAULT -> parts.get(wanted.entityType()) == null;
                    default -> true;
                };
    }

    public void alter(KafkaRequestContext call) {
        AlterClientQuotasRequest request = new AlterClientQuotasRequest(call.request(), call.version());
        Map<ClientQuotaEntity, ApiError> outcomes = new ConcurrentHashMap<>();
        call.respondWith(KafkaRequestContext.all(
                request.entries().stream()
                        .map(change -> alter(call.caller(), change, request.validateOnly())
                                .thenAccept(reply -> outcomes.put(
                                        change.entity(),
                                        new ApiError(
                                                KafkaErrors.of(ApiKeys.ALTER_CLIENT_QUOTAS, reply.error()),
                                                reply.isOk() ? null : reply.message()))))
                        .toList(),
                all -> AlterClientQuotasResponse.fromQuotaEntities(outcomes, 0).data()));
    }

    private CompletableFuture<MetadataCommandReply> alter(
            Caller caller, ClientQuotaAlteration change, boolean validateOnly) {
        List<Quota> put = new ArrayList<>();
        List<Quota> remove = new ArrayList<>();
        try {
            Quota.Owner owner = owner(change.entity().entries());
            for (ClientQuotaAlteration.Op step : change.ops()) {
                Quota.Kind kind = Quota.Kind.parse(step.key());
                if (step.value() == null) {
                    remove.add(Quota.ofAnySize(owner, kind));
                } else {
                    put.add(new Quota(owner, kind, step.value()));
                }
            }
        } catch (IllegalArgumentException wrong) {
            return CompletableFuture.completedFuture(
                    MetadataCommandReply.refused(ErrorCode.INVALID_REQUEST, wrong.getMessage()));
        }
        return validateOnly
                ? CompletableFuture.completedFuture(UserAclQuotaChangeService.refusalToAdd(caller, put)
                        .map(why -> MetadataCommandReply.refused(why.code(), why.message()))
                        .orElse(MetadataCommandReply.OK))
                : changes.alter(caller, put, remove);
    }

    private static Quota.Owner owner(Map<String, String> parts) {
        Quota.Owner owner = new Quota.Owner(
                Objects.requireNonNullElse(parts.getOrDefault(ClientQuotaEntity.USER, ""), Quota.Owner.EACH),
                Objects.requireNonNullElse(parts.getOrDefault(ClientQuotaEntity.CLIENT_ID, ""), Quota.Owner.EACH));
        if (!parts(owner).keySet().equals(parts.keySet())) {
            throw new IllegalArgumentException(
                    "quotas are for a user, a client id or both, with names that are not empty");
        }
        return owner;
    }

    private static Map<String, String> parts(Quota.Owner owner) {
        Map<String, String> parts = new HashMap<>(
                Map.of(ClientQuotaEntity.USER, owner.user(), ClientQuotaEntity.CLIENT_ID, owner.clientId()));
        parts.values().removeIf(String::isEmpty);
        parts.replaceAll((type, name) -> name.equals(Quota.Owner.EACH) ? null : name);
        return parts;
    }
}

package io.lograft.broker.kafka.security;

import io.lograft.access.AccessRule;
import io.lograft.access.Operation;
import io.lograft.access.Resource;
import io.lograft.broker.access.RequestFailedException;
import io.lograft.broker.access.SecurityMode;
import io.lograft.broker.kafka.connection.KafkaRequestContext;
import io.lograft.broker.kafka.mapping.KafkaErrors;
import io.lograft.broker.kafka.mapping.KafkaMetadataView;
import io.lograft.broker.service.UserAclQuotaChangeService;
import io.lograft.model.ErrorCode;
import io.lograft.model.Failure;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.message.CreateAclsRequestData.AclCreation;
import org.apache.kafka.common.message.CreateAclsResponseData;
import org.apache.kafka.common.message.CreateAclsResponseData.AclCreationResult;
import org.apache.kafka.common.message.DeleteAclsResponseData;
import org.apache.kafka.common.message.DeleteAclsResponseData.DeleteAclsFilterResult;
import org.apache.kafka.common.message.DescribeAclsResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.requests.CreateAclsRequest;
import org.apache.kafka.common.requests.DeleteAclsRequest;
import org.apache.kafka.common.requests.DeleteAclsResponse;
import org.apache.kafka.common.requests.DescribeAclsRequest;
import org.apache.kafka.common.requests.DescribeAclsResponse;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;

/** Handles Kafka's DescribeAcls, CreateAcls and DeleteAcls requests. Kafka's library matches the filters. */
public record AclHandlers(KafkaMetadataView cluster, UserAclQuotaChangeService changes) {
    /** Limited because each filter is matched against every ACL. */
    private static final int FILTERS_MAX = 1_000;

    public void describe(KafkaRequestContext call) {
        AclBindingFilter filter =
                ((DescribeAclsRequest) KafkaDenialResponseBuilder.parsed(call, call.request())).filter();
        call.respond(new DescribeAclsResponseData()
                .setResources(DescribeAclsResponse.aclsResources(
                        stored(call).stream().filter(filter::matches).toList())));
    }

    public void create(KafkaRequestContext call) {
        CreateAclsRequestData request = call.request();
        List<AccessRule> rules = new ArrayList<>();
        CreateAclsResponseData response = new CreateAclsResponseData();
        for (AclCreation creation : request.creations()) {
            AclCreationResult result = new AclCreationResult();
            response.results().add(result);
            try {
                AccessRule rule = rule(CreateAclsRequest.aclBinding(creation));
                UserAclQuotaChangeService.refusalToAdd(call.caller(), List.of(rule))
                        .ifPresentOrElse(
                                why -> result.setErrorCode(KafkaErrors.code(ApiKeys.CREATE_ACLS, why.code()))
                                        .setErrorMessage(why.message()),
                                () -> rules.add(rule));
            } catch (IllegalArgumentException wrong) {
                result.setErrorCode(Errors.INVALID_REQUEST.code()).setErrorMessage(wrong.getMessage());
            }
        }
        if (rules.isEmpty()) {
            call.respond(response);
            return;
        }
        call.respondWith(changes.alter(call.caller(), rules, List.of()).thenApply(reply -> {
            response.results().stream()
                    .filter(result -> result.errorCode() == 0)
                    .forEach(result -> result.setErrorCode(KafkaErrors.code(ApiKeys.CREATE_ACLS, reply.error()))
                            .setErrorMessage(reply.isOk() ? null : reply.message()));
            return response;
        }));
    }

    public void delete(KafkaRequestContext call) {
        List<AclBindingFilter> filters =
                ((DeleteAclsRequest) KafkaDenialResponseBuilder.parsed(call, call.request())).filters();
        if (filters.size() > FILTERS_MAX) {
            throw new RequestFailedException(
                    ErrorCode.INVALID_REQUEST, "a request has at most " + FILTERS_MAX + " filters");
        }
        Set<AclBinding> left = new LinkedHashSet<>(stored(call));
        List<AccessRule> rules = new ArrayList<>();
        DeleteAclsResponseData response = new DeleteAclsResponseData();
        for (AclBindingFilter filter : filters) {
            DeleteAclsFilterResult result = new DeleteAclsFilterResult();
            response.filterResults().add(result);
            for (AclBinding match : left.stream().filter(filter::matches).toList()) {
                left.remove(match);
                rules.add(rule(match));
                result.matchingAcls().add(DeleteAclsResponse.matchingAcl(match, ApiError.NONE));
            }
        }
        call.respondWith(changes.alter(call.caller(), List.of(), rules)
                .thenApply(reply -> reply.isOk()
                        ? response
                        : KafkaDenialResponseBuilder.of(
                                call, call.request(), new Failure(reply.error(), reply.message()))));
    }

    private List<AclBinding> stored(KafkaRequestContext call) {
        if (call.caller().authorizer().mode() == SecurityMode.OPEN) {
            throw new RequestFailedException(UserAclQuotaChangeService.DISABLED);
        }
        // Kafka's protocol has no type of resource for subjects.
        return cluster.access(AccessRule.class)
                .filter(rule -> rule.resource().type() != Resource.Type.SUBJECT)
                .map(AclHandlers::binding)
                .toList();
    }

    private static AclBinding binding(AccessRule rule) {
        return new AclBinding(
                new ResourcePattern(
                        ResourceType.valueOf(rule.resource().type().name()),
                        rule.resource().name(),
                        rule.isPrefix() ? PatternType.PREFIXED : PatternType.LITERAL),
                new AccessControlEntry(
                        rule.principal(),
                        rule.host(),
                        AclOperation.valueOf(rule.operation().name()),
                        rule.isDeny() ? AclPermissionType.DENY : AclPermissionType.ALLOW));
    }

    /** Converts a Kafka ACL. Throws IllegalArgumentException if Lograft cannot represent it. */
    public static AccessRule rule(AclBinding binding) {
        if (binding.isUnknown()) {
            throw new IllegalArgumentException("a part of " + binding + " is unknown");
        }
        ResourcePattern pattern = binding.pattern();
        AccessControlEntry entry = binding.entry();
        return new AccessRule(
                entry.principal(),
                entry.host(),
                Operation.parse(entry.operation().name()),
                new Resource(Resource.Type.parse(pattern.resourceType().name()), pattern.name()),
                pattern.patternType() == PatternType.PREFIXED,
                entry.permissionType() == AclPermissionType.DENY);
    }
}

package io.lograft.wire;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.lograft.access.AccessEntry;
import io.lograft.access.AccessRule;
import io.lograft.access.BlockedUser;
import io.lograft.access.Operation;
import io.lograft.access.Quota;
import io.lograft.access.Resource;
import io.lograft.access.RoleMember;
import io.lograft.access.Scram;
import io.lograft.access.StoredPassword;
import io.lograft.proto.v1.AccessItem;
import io.lograft.proto.v1.AlterAccessRequest;
import java.util.Base64;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;

/**
 * Converts access entries (ACLs, passwords, roles, blocked users and quotas) to and from Protobuf messages. Decoding
 * throws IllegalArgumentException for an invalid item.
 */
public final class AccessItems {
    private AccessItems() {}

    public static AlterAccessRequest change(
            Collection<? extends AccessEntry> put, Collection<? extends AccessEntry> remove) {
        return AlterAccessRequest.newBuilder()
                .addAllPut(put.stream().map(AccessItems::item).toList())
                .addAllRemove(remove.stream().map(AccessItems::item).toList())
                .build();
    }

    public static AccessItem item(AccessEntry entry) {
        AccessItem.Builder item = AccessItem.newBuilder();
        switch (entry) {
            case AccessRule rule ->
                item.getRuleBuilder()
                        .setPrincipal(rule.principal())
                        .setHost(rule.host())
                        .setOperation(rule.operation().name())
                        .setResourceType(rule.resource().type().name())
                        .setResourceName(rule.resource().name())
                        .setPrefix(rule.isPrefix())
                        .setDeny(rule.isDeny());
            case StoredPassword password ->
                item.getPasswordBuilder()
                        .setUser(password.user())
                        .setHash(password.scram().name())
                        .setIterations(password.iterations())
                        .setSalt(bytes(password.salt()))
                        .setStoredKey(bytes(password.storedKey()))
                        .setServerKey(bytes(password.serverKey()));
            case RoleMember member ->
                item.getMemberBuilder().setRole(member.role()).setUser(member.user());
            case Quota quota ->
                item.getQuotaBuilder()
                        .setUser(quota.owner().user())
                        .setClientId(quota.owner().clientId())
                        .setKind(quota.kind().name())
                        .setValue(quota.value());
            case BlockedUser blocked -> item.setBlockedUser(blocked.user());
        }
        return item.build();
    }

    public static byte[] toBytes(AccessEntry entry) {
        return item(entry).toByteArray();
    }

    public static AccessEntry fromBytes(byte[] bytes) {
        try {
            return entry(AccessItem.parseFrom(bytes));
        } catch (InvalidProtocolBufferException garbled) {
            throw new IllegalArgumentException("an entry cannot be read", garbled);
        }
    }

    public static List<AccessEntry> entries(List<AccessItem> items) {
        return items.stream().map(AccessItems::entry).toList();
    }

    public static AccessEntry entry(AccessItem item) {
        // A field of a later version may narrow a rule, which would allow too much without it.
        if (Stream.of(item, item.getRule(), item.getPassword(), item.getMember(), item.getQuota())
                .anyMatch(part -> !part.getUnknownFields().asMap().isEmpty())) {
            throw new IllegalArgumentException("an entry has fields that this build does not know");
        }
        return switch (item.getItemCase()) {
            case RULE -> rule(item.getRule());
            case PASSWORD -> password(item.getPassword());
            case MEMBER ->
                new RoleMember(item.getMember().getRole(), item.getMember().getUser());
            case BLOCKED_USER -> new BlockedUser(item.getBlockedUser());
            case QUOTA -> quota(item.getQuota());
            case ITEM_NOT_SET -> throw new IllegalArgumentException("an entry is empty");
        };
    }

    private static AccessRule rule(AccessItem.Rule rule) {
        return new AccessRule(
                rule.getPrincipal(),
                rule.getHost(),
                Operation.parse(rule.getOperation()),
                new Resource(Resource.Type.parse(rule.getResourceType()), rule.getResourceName()),
                rule.getPrefix(),
                rule.getDeny());
    }

    private static StoredPassword password(AccessItem.Password password) {
        return new StoredPassword(
                password.getUser(),
                Scram.valueOf(password.getHash()),
                password.getIterations(),
                text(password.getSalt()),
                text(password.getStoredKey()),
                text(password.getServerKey()));
    }

    private static Quota quota(AccessItem.Limit quota) {
        return new Quota(
                new Quota.Owner(quota.getUser(), quota.getClientId()),
                Quota.Kind.parse(quota.getKind()),
                quota.getValue());
    }

    private static ByteString bytes(String base64) {
        return ByteString.copyFrom(Base64.getDecoder().decode(base64));
    }

    private static String text(ByteString bytes) {
        return Base64.getEncoder().encodeToString(bytes.toByteArray());
    }
}

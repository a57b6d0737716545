package io.lograft.access;

/**
 * Allows or denies an operation; Kafka calls it an ACL.
 *
 * @param principal {@code User:NAME}, {@code User:*} or {@code Role:NAME}
 * @param host the IP address of the client, a subnet such as {@code 10.0.0.0/8}, or {@code *}
 * @param resource with the name {@code *} every one of its type
 * @param isPrefix the rule is about all resources whose names begin so
 */
public record AccessRule(
        String principal, String host, Operation operation, Resource resource, boolean isPrefix, boolean isDeny)
        implements AccessEntry {
    public AccessRule {
        Names.check("a principal", principal);
        Names.check("a host", host);
        Names.check("a resource's name", resource.name());
        if (principal.indexOf(':') < 1) {
            throw new IllegalArgumentException("'" + principal + "' is not a principal such as User:alice");
        }
        if (operation == Operation.ALTER_ACCESS) {
            throw new IllegalArgumentException("alter-access is part of alter on the cluster; use alter");
        }
    }

    /**
     * Allows from every host.
     *
     * @param who a user's name, or a principal
     * @param resources such as {@code topic:orders}, {@code topic:orders-*}, {@code group:*} or {@code cluster}
     */
    public static AccessRule allow(String who, Operation operation, String resources) {
        Resource resource = Resource.parse(resources);
        String name = resource.name();
        boolean isPrefix = name.length() > 1 && name.endsWith(Names.ANY);
        String fixed = isPrefix ? name.substring(0, name.length() - 1) : name;
        if (!name.equals(Names.ANY) && fixed.contains(Names.ANY)) {
            throw new IllegalArgumentException("'" + name + "': a * is allowed only at the end of a name");
        }
        return new AccessRule(
                Names.principal(who), Names.ANY, operation, new Resource(resource.type(), fixed), isPrefix, false);
    }

    /** The rule that denies the same. */
    public AccessRule denying() {
        return new AccessRule(principal, host, operation, resource, isPrefix, true);
    }

    /** The same for clients at one address, or in one subnet. */
    public AccessRule from(String address) {
        return new AccessRule(principal, address, operation, resource, isPrefix, isDeny);
    }

    /** True where the rule's resource is, or includes, this one. */
    public boolean isAbout(Resource asked) {
        String name = resource.name();
        return resource.type() == asked.type()
                && (isPrefix ? asked.name().startsWith(name) : (name.equals(Names.ANY) || name.equals(asked.name())));
    }

    /** As {@link #allow} reads them. */
    public String resources() {
        return resource + (isPrefix ? Names.ANY : "");
    }

    @Override
    public String key() {
        return Names.key("rule", principal, resource.type(), resource.name(), isPrefix, operation, host, isDeny);
    }

    @Override
    public String toString() {
        return (isDeny ? "deny " : "allow ") + principal + " to " + operation.word() + " " + resources()
                + (host.equals(Names.ANY) ? "" : " from " + host);
    }
}

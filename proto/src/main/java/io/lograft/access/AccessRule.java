package io.lograft.access;

/**
 * An ACL, which allows or denies a principal an operation on resources.
 *
 * @param principal {@code User:NAME}, {@code User:*} or {@code Role:NAME}
 * @param host the IP address of the client, a subnet such as {@code 10.0.0.0/8}, or {@code *}
 * @param resource the name {@code *} matches all resources of its type
 * @param isPrefix the rule matches all resources whose names start with this name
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
     * Creates an ACL that allows the operation from every host.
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

    /** Returns a copy that denies the operation. */
    public AccessRule denying() {
        return new AccessRule(principal, host, operation, resource, isPrefix, true);
    }

    /** Returns a copy that applies only to clients at this address or in this subnet. */
    public AccessRule from(String address) {
        return new AccessRule(principal, address, operation, resource, isPrefix, isDeny);
    }

    /** Returns true if the rule's resource pattern matches this resource. */
    public boolean isAbout(Resource requested) {
        String name = resource.name();
        return resource.type() == requested.type()
                && (isPrefix
                        ? requested.name().startsWith(name)
                        : (name.equals(Names.ANY) || name.equals(requested.name())));
    }

    /** Returns the resource pattern in the syntax of {@link #allow}. */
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

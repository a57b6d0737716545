package io.lograft.cli.apply.model;

import io.lograft.access.AccessEntry;
import io.lograft.access.AccessRule;
import io.lograft.access.BlockedUser;
import io.lograft.access.Names;
import io.lograft.access.Quota;
import io.lograft.access.RoleMember;
import io.lograft.access.StoredPassword;
import java.util.List;
import java.util.Map;

/**
 * The names for which the files are complete, so that {@code --prune} may remove what they do not list. A pattern is a
 * name, or a prefix that ends with {@code *}. One that begins with {@code !} excepts names, and may have a {@code *}
 * anywhere. An exception wins over every other pattern.
 */
public record OwnedNames(Map<Kind, List<String>> patterns) {
    public static final String EXCEPT = "!";

    /** The keys below {@code owns}. */
    public enum Kind {
        SETTINGS("settings"),
        TOPICS("topics"),
        QUEUES("queues"),
        SUBJECTS("subjects"),
        ROLES("roles"),
        USERS("users"),
        CLIENT_IDS("clientIds");

        private final String word;

        Kind(String word) {
            this.word = word;
        }

        public String word() {
            return word;
        }

        /** Returns what may stand before such a name, as it does in an ACL. */
        public String optionalPrefix() {
            return switch (this) {
                case ROLES -> Names.ROLE;
                case USERS -> Names.USER;
                default -> "";
            };
        }
    }

    public OwnedNames {
        patterns = Map.copyOf(patterns);
    }

    public boolean hasAny(Kind kind) {
        return patterns.getOrDefault(kind, List.of()).stream().anyMatch(pattern -> !pattern.startsWith(EXCEPT));
    }

    public boolean has(Kind kind, String name) {
        boolean isOwned = false;
        for (String pattern : patterns.getOrDefault(kind, List.of())) {
            if (!pattern.startsWith(EXCEPT)) {
                isOwned |= matches(pattern, name);
            } else if (matches(pattern.substring(EXCEPT.length()), name)) {
                return false;
            }
        }
        return isOwned;
    }

    /** Returns the exceptions that are whole names. */
    public List<String> exceptedNames(Kind kind) {
        return patterns.getOrDefault(kind, List.of()).stream()
                .filter(pattern -> pattern.startsWith(EXCEPT) && !pattern.contains(Names.ANY))
                .map(pattern -> pattern.substring(EXCEPT.length()))
                .toList();
    }

    /** Returns whether the name fits a pattern in which each {@code *} stands for any text. */
    public static boolean matches(String pattern, String name) {
        String[] parts = pattern.split("\\*", -1);
        if (parts.length == 1 || !name.startsWith(parts[0])) {
            return name.equals(pattern);
        }
        int next = parts[0].length();
        for (int part = 1; part < parts.length - 1; part++) {
            int found = name.indexOf(parts[part], next);
            if (found < 0) {
                return false;
            }
            next = found + parts[part].length();
        }
        return name.substring(next).endsWith(parts[parts.length - 1]);
    }

    /**
     * Returns whether the entry belongs to an owned role, user or client id. An ACL belongs to its principal, and not to
     * its resource. A quota belongs to its user if it has one.
     */
    public boolean has(AccessEntry entry) {
        return switch (entry) {
            case RoleMember member -> has(Kind.ROLES, member.role());
            case AccessRule rule ->
                rule.principal().startsWith(Names.ROLE)
                        ? has(Kind.ROLES, rule.principal().substring(Names.ROLE.length()))
                        : rule.principal().startsWith(Names.USER) && has(Kind.USERS, Names.user(rule.principal()));
            case Quota quota ->
                quota.owner().user().isEmpty()
                        ? has(Kind.CLIENT_IDS, quota.owner().clientId())
                        : has(Kind.USERS, quota.owner().user());
            case StoredPassword _, BlockedUser _ -> false;
        };
    }
}

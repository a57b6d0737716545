package io.lograft.cli.apply.model;

import io.lograft.access.AccessEntry;
import io.lograft.access.AccessRule;
import io.lograft.access.BlockedUser;
import io.lograft.access.Quota;
import io.lograft.access.RoleMember;
import io.lograft.access.StoredPassword;
import java.util.Locale;
import java.util.Optional;

/** The parts of a file that describe a cluster. */
public enum DeclarationSection {
    SETTINGS,
    TOPICS,
    QUEUES,
    SUBJECTS,
    ROLES,
    ACLS,
    QUOTAS;

    /** Returns the section that holds this entry; empty for passwords and blocked users, which no file has. */
    public static Optional<DeclarationSection> of(AccessEntry entry) {
        return switch (entry) {
            case RoleMember _ -> Optional.of(ROLES);
            case AccessRule _ -> Optional.of(ACLS);
            case Quota _ -> Optional.of(QUOTAS);
            case StoredPassword _, BlockedUser _ -> Optional.empty();
        };
    }

    /** Returns the section's key in a file. */
    public String word() {
        return name().toLowerCase(Locale.ROOT);
    }
}

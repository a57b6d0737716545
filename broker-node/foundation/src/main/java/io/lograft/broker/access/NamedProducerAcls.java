package io.lograft.broker.access;

import io.lograft.access.AccessRule;
import io.lograft.access.Names;
import io.lograft.access.Operation;
import io.lograft.access.Resource;
import io.lograft.record.NamedProducerId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Decides whether a user needs an ACL to write as a named producer (a producer with a client-chosen name, which avoids
 * duplicates across restarts). The name is authorized as a {@code transactional-id} resource. Unlike other resources, a
 * name needs write permission only once a stored ACL covers it:
 *
 * <ul>
 *   <li>If an ACL has the exact name, all users need permission.
 *   <li>If a deny ACL matches by prefix or {@code *}, the users to whom that ACL applies need permission.
 *   <li>If an allow ACL matches by prefix or {@code *}, all users need permission.
 * </ul>
 *
 * <p>Immutable and pure.
 */
public final class NamedProducerAcls {
    private static final Resource ANY_NAME = Resource.transactionalId(Names.ANY);

    private final AclEvaluator acls;
    private final Map<Long, Resource> literalNames = new HashMap<>();
    /** The ACLs about writing under a prefix or {@code *}. */
    private final List<AccessRule> patterns = new ArrayList<>();

    NamedProducerAcls(AclEvaluator acls, Stream<AccessRule> rules) {
        this.acls = acls;
        rules.filter(rule -> rule.resource().type() == Resource.Type.TRANSACTIONAL_ID)
                .forEach(rule -> {
                    if (!rule.isPrefix() && !rule.resource().equals(ANY_NAME)) {
                        literalNames.put(NamedProducerId.of(rule.resource().name()), rule.resource());
                    } else if (isStoredAndAboutWriting(rule)) {
                        patterns.add(rule);
                    }
                });
    }

    private static boolean isStoredAndAboutWriting(AccessRule rule) {
        return AclEvaluator.covers(rule, Operation.WRITE) && !BuiltInRoles.RULES.contains(rule);
    }

    /** Returns the resource to authorize, or empty if the name is free for this user. */
    public Optional<Resource> guarding(CallerIdentity who, String name) {
        Resource resource = Resource.transactionalId(name);
        boolean isGuarded = literalNames.containsKey(NamedProducerId.of(name))
                || acls.rulesAbout(resource)
                        .filter(NamedProducerAcls::isStoredAndAboutWriting)
                        .anyMatch(rule -> !rule.isDeny() || isFor(rule, who));
        return isGuarded ? Optional.of(resource) : Optional.empty();
    }

    /**
     * Returns the resource to authorize for a batch that comes without its producer's name, and so has only its hash.
     *
     * <p>Prefixes cannot be matched against a hash. A user with a denied prefix is rejected, because the name might
     * begin with it. A user with an allowed prefix passes: sequences are kept by user, so another name would harm no
     * other user.
     */
    Optional<Resource> guarding(CallerIdentity who, long producerId) {
        Resource known = literalNames.get(producerId);
        if (known != null) {
            return Optional.of(known);
        }
        List<AccessRule> own =
                patterns.stream().filter(rule -> isFor(rule, who)).toList();
        Optional<AccessRule> denial = own.stream().filter(AccessRule::isDeny).findFirst();
        if (denial.isPresent()) {
            return Optional.of(Resource.transactionalId(
                    denial.get().resource().name() + (denial.get().isPrefix() ? Names.ANY : "")));
        }
        boolean isEveryNameGuarded = patterns.stream().anyMatch(rule -> !rule.isDeny() && !rule.isPrefix());
        return isEveryNameGuarded && own.isEmpty() ? Optional.of(ANY_NAME) : Optional.empty();
    }

    private boolean isFor(AccessRule rule, CallerIdentity who) {
        return acls.isFor(rule, who) && acls.isFrom(rule, who);
    }
}

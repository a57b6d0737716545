package io.lograft.cli.apply.file;

import io.lograft.access.AccessEntry;
import io.lograft.access.AccessRule;
import io.lograft.access.Names;
import io.lograft.access.Operation;
import io.lograft.access.Quota;
import io.lograft.access.Resource;
import io.lograft.access.RoleMember;
import io.lograft.broker.report.UserAclQuotaJson;
import io.lograft.cli.apply.model.Declarations;
import io.lograft.cli.apply.model.FilePosition;
import io.lograft.metadata.access.AccessEntryValidator;
import io.lograft.model.SettingUnit;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/** Reads the roles, ACLs and quotas of the files. It refuses each entry that could never match a request. */
final class DeclaredAccessParser {
    /** The broker would take these beginnings as a part of a user's name. */
    private static final Pattern PRINCIPAL_TYPE = Pattern.compile("(?i)(user|role|group):");

    private final DeclaredNameTracker names;
    private final Set<String> roles = new HashSet<>();
    private final List<Declarations.Entry> entries = new ArrayList<>();

    DeclaredAccessParser(DeclaredNameTracker names) {
        this.names = names;
    }

    Set<String> roles() {
        return Set.copyOf(roles);
    }

    List<Declarations.Entry> entries() {
        return List.copyOf(entries);
    }

    void addRole(YamlNode node) {
        YamlFields fields = new YamlFields(node, "a role", List.of("name", "members"));
        String role = fields.text("name").replaceFirst("^" + Names.ROLE, "");
        names.add("role " + role, fields.position());
        roles.add(role);
        for (YamlNode member : fields.names("members")) {
            add(member.position(), () -> new RoleMember(role, member(member.text("a member"))));
        }
    }

    private static String member(String written) {
        boolean isValid = written.startsWith(Names.USER)
                ? !Names.user(written).startsWith(Names.GROUP)
                : written.startsWith(Names.GROUP)
                        ? !written.equals(Names.GROUP)
                        : !PRINCIPAL_TYPE.matcher(written).lookingAt();
        if (!isValid) {
            throw new IllegalArgumentException("a member is NAME, User:NAME or Group:NAME, and not '" + written + "'");
        }
        return Names.user(written);
    }

    void addAcl(YamlNode node) {
        YamlFields fields =
                new YamlFields(node, "an ACL", List.of("principal", "allow", "deny", "resources", "pattern", "host"));
        if (fields.has("allow") == fields.has("deny")) {
            throw fields.position().mistake("an ACL needs either 'allow' or 'deny', with its operations");
        }
        String principal = principal(fields);
        String host = fields.textIfNamed("host").orElse(Names.ANY);
        Optional<String> pattern = fields.textIfNamed("pattern");
        List<Operation> operations = operations(fields.items(fields.has("deny") ? "deny" : "allow"));
        if (operations.isEmpty() || fields.items("resources").isEmpty()) {
            throw fields.position().mistake("an ACL needs at least one operation, and at least one of 'resources'");
        }
        for (YamlNode resource : fields.names("resources")) {
            for (Operation operation : operations) {
                add(resource.position(), () -> {
                    AccessRule rule = rule(principal, operation, resource.text("a resource"), pattern);
                    return (fields.has("deny") ? rule.denying() : rule).from(host);
                });
            }
        }
    }

    private static String principal(YamlFields fields) {
        String written = fields.text("principal");
        String principal = Names.principal(written);
        if (!principal.equals(written) && PRINCIPAL_TYPE.matcher(written).lookingAt()) {
            throw fields.position()
                    .mistake("a principal is NAME, User:NAME or Role:NAME, and not '" + written + "'"
                            + (written.startsWith(Names.GROUP) ? "; make the group a member of a role" : ""));
        }
        return principal;
    }

    /** Each item may have several operations with commas between them, as for {@code security grant}. */
    private static List<Operation> operations(List<YamlNode> items) {
        List<Operation> operations = new ArrayList<>();
        for (YamlNode item : items) {
            for (String word : item.text("an operation").split(",", -1)) {
                operations.add(valid(item.position(), () -> Operation.parse(word.strip())));
            }
        }
        return operations;
    }

    /** With a pattern type, a {@code *} is a character of the name, as in ACLs that Kafka's tools have made. */
    private static AccessRule rule(String principal, Operation operation, String resource, Optional<String> pattern) {
        if (pattern.isEmpty()) {
            return AccessRule.allow(principal, operation, resource);
        }
        int colon = resource.indexOf(':');
        if (colon < 0 || !pattern.get().matches("(?i)literal|prefixed")) {
            throw new IllegalArgumentException("a pattern is literal or prefixed, and its resources are TYPE:NAME");
        }
        Resource named = new Resource(Resource.Type.parse(resource.substring(0, colon)), resource.substring(colon + 1));
        return new AccessRule(
                principal, Names.ANY, operation, named, pattern.get().equalsIgnoreCase("prefixed"), false);
    }

    void addQuota(YamlNode node) {
        YamlFields fields = new YamlFields(node, "a quota", List.of("user", "clientId", "config"));
        if ((!fields.has("user") && !fields.has("clientId"))
                || fields.members("config").isEmpty()) {
            throw fields.position().mistake("a quota needs 'user', 'clientId' or both, and its limits in 'config'");
        }
        String user = fields.textIfNamed("user").orElse("");
        if (!user.startsWith(Names.USER) && PRINCIPAL_TYPE.matcher(user).lookingAt()) {
            throw fields.position().mistake("a quota's user is NAME or User:NAME, and not '" + user + "'");
        }
        Quota.Owner owner =
                UserAclQuotaJson.quotaOwner(user, fields.textIfNamed("clientId").orElse(""));
        fields.members("config")
                .forEach((key, member) -> add(member.position(), () -> {
                    Quota.Kind kind = Quota.Kind.parse(key);
                    return new Quota(owner, kind, limit(kind, member.value().text(key)));
                }));
    }

    private static double limit(Quota.Kind kind, String written) {
        boolean isInBytes = kind == Quota.Kind.PRODUCER_BYTE_RATE || kind == Quota.Kind.CONSUMER_BYTE_RATE;
        if (written.matches("-?[0-9]+(\\.[0-9]+)?([eE][+-]?[0-9]+)?")) {
            return Double.parseDouble(written);
        }
        try {
            return (isInBytes ? SettingUnit.BYTES : SettingUnit.COUNT).parse(written);
        } catch (IllegalArgumentException notANumber) {
            throw new IllegalArgumentException(
                    kind.word() + " is '" + written + "', allowed is a number"
                            + (isInBytes ? " of " + SettingUnit.BYTES.description() : ""),
                    notANumber);
        }
    }

    private void add(FilePosition position, Supplier<AccessEntry> reading) {
        AccessEntry entry = valid(position, reading);
        List<String> faults = AccessEntryValidator.neverMatching(List.of(entry));
        if (!faults.isEmpty()) {
            throw position.mistake(faults.getFirst());
        }
        AccessEntryValidator.refusalOfCount(entries.size() + 1L).ifPresent(failure -> {
            throw position.refusal(failure.code(), failure.message());
        });
        names.add(entry.key(), "\"" + entry + "\"", position);
        entries.add(new Declarations.Entry(position, entry));
    }

    private static <T> T valid(FilePosition position, Supplier<T> reading) {
        try {
            return reading.get();
        } catch (IllegalArgumentException wrong) {
            throw position.mistake(wrong.getMessage());
        }
    }
}

package io.lograft.cli.apply.file;

import io.lograft.access.Names;
import io.lograft.cli.apply.model.DeclaredSettings;
import io.lograft.cli.apply.model.FilePosition;
import io.lograft.cli.apply.model.OwnedNames;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Reads the names under {@code owns} in the files of a run. It refuses each pattern that could never match. */
final class OwnedNamesParser {
    static final String KEY = "owns";

    private final Map<OwnedNames.Kind, List<String>> patterns = new EnumMap<>(OwnedNames.Kind.class);
    private final Map<OwnedNames.Kind, FilePosition> firstPositions = new EnumMap<>(OwnedNames.Kind.class);

    void add(YamlNode node) {
        YamlFields fields = new YamlFields(
                node,
                KEY,
                Stream.of(OwnedNames.Kind.values()).map(OwnedNames.Kind::word).toList());
        for (OwnedNames.Kind kind : OwnedNames.Kind.values()) {
            for (YamlNode item : fields.names(kind.word())) {
                String written = item.text("an owned name");
                String sign = written.startsWith(OwnedNames.EXCEPT) ? OwnedNames.EXCEPT : "";
                String pattern = written.substring(sign.length()).replaceFirst("^" + kind.optionalPrefix(), "");
                if (!pattern.matches(sign.isEmpty() ? "[^*]+\\*?|\\*" : "[^!].*")) {
                    throw item.position().mistake("'" + written + "' is neither a name nor a prefix that ends with *");
                }
                neverMatches(kind, pattern).ifPresent(why -> {
                    throw item.position().mistake("'" + written + "' can never match: " + why);
                });
                patterns.computeIfAbsent(kind, _ -> new ArrayList<>()).add(sign + pattern);
                firstPositions.putIfAbsent(kind, item.position());
            }
        }
    }

    private static Optional<String> neverMatches(OwnedNames.Kind kind, String pattern) {
        return switch (kind) {
            case TOPICS ->
                faultUnless(
                        pattern.matches("[a-zA-Z0-9._*-]+"),
                        "a topic's name has only ASCII letters, digits, '.', '_' and '-'");
            case SETTINGS ->
                faultUnless(
                        DeclaredSettings.CLUSTER.table().keySet().stream()
                                .filter(DeclaredSettings.CLUSTER::isDeclarable)
                                .anyMatch(key -> OwnedNames.matches(pattern, key)),
                        "no such setting can be changed while brokers run");
            case USERS ->
                faultUnless(
                        !pattern.startsWith(Names.ROLE) && !pattern.startsWith(Names.GROUP),
                        "it names no user; a role belongs under 'roles', and owns its groups");
            case ROLES ->
                faultUnless(!pattern.startsWith(Names.USER) && !pattern.startsWith(Names.GROUP), "it names no role");
            case QUEUES, SUBJECTS, CLIENT_IDS -> Optional.empty();
        };
    }

    private static Optional<String> faultUnless(boolean canMatch, String why) {
        return canMatch ? Optional.empty() : Optional.of(why);
    }

    OwnedNames names() {
        OwnedNames names = new OwnedNames(patterns);
        firstPositions.forEach((kind, position) -> {
            if (!names.hasAny(kind)) {
                throw position.mistake("the files except some " + kind.word() + ", but own none; add the names or '*'");
            }
        });
        return names;
    }
}

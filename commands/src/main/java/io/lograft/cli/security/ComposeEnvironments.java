package io.lograft.cli.security;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.api.lowlevel.Compose;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.SequenceNode;
import org.snakeyaml.engine.v2.nodes.Tag;
import org.snakeyaml.engine.v2.schema.CoreSchema;

/** Reads the environment of each service in a Compose file. Pure. */
final class ComposeEnvironments {
    private static final Pattern DOLLAR = Pattern.compile("\\$(?:\\$|([A-Za-z_]\\w*))");

    private ComposeEnvironments() {}

    /**
     * Returns the variables of each service. One that Compose would fill in stays in its value as
     * <code>${NAME}</code>. Throws IllegalArgumentException, which quotes no value.
     */
    static List<Map<String, String>> in(String text) {
        List<Map<String, String>> environments = new ArrayList<>();
        for (Node service : members(members(root(text)).get("services")).values()) {
            environments.add(variables(members(service).get("environment")));
        }
        return environments;
    }

    private static Node root(String text) {
        LoadSettings settings =
                LoadSettings.builder().setSchema(new CoreSchema()).build();
        try {
            return new Compose(settings).composeString(text).orElse(null);
        } catch (YamlEngineException malformed) {
            // The library's message shows the line, which may have a password.
            Optional<Integer> line = malformed instanceof MarkedYamlEngineException marked
                    ? marked.getProblemMark().map(mark -> mark.getLine() + 1)
                    : Optional.empty();
            throw new IllegalArgumentException("it is not valid YAML"
                    + line.map(number -> " in line " + number).orElse(""));
        }
    }

    /** Compose takes a map, or a list of {@code NAME=VALUE}. */
    private static Map<String, String> variables(Node environment) {
        Map<String, String> variables = new LinkedHashMap<>();
        members(environment).forEach((name, value) -> variables.put(name, text(value)));
        if (environment instanceof SequenceNode list) {
            for (Node item : list.getValue()) {
                String[] pair = text(item).split("=", 2);
                variables.put(pair[0], pair.length == 2 ? pair[1] : "");
            }
        }
        variables.replaceAll(
                (name, value) -> DOLLAR.matcher(value).replaceAll(found -> found.group(1) == null ? "\\$" : "\\${$1}"));
        return variables;
    }

    /** Returns no members for anything but a map. */
    private static Map<String, Node> members(Node node) {
        Map<String, Node> members = new LinkedHashMap<>();
        if (node instanceof MappingNode map) {
            map.getValue().forEach(member -> members.put(text(member.getKeyNode()), member.getValueNode()));
        }
        return members;
    }

    private static String text(Node node) {
        return node instanceof ScalarNode scalar && !scalar.getTag().equals(Tag.NULL) ? scalar.getValue() : "";
    }
}

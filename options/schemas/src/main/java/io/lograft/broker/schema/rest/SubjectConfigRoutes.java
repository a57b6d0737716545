package io.lograft.broker.schema.rest;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.lograft.broker.schema.registry.SchemaRegistryErrorCode;
import io.lograft.broker.schema.registry.SchemaRegistryException;
import io.lograft.broker.schema.registry.SubjectConfigChange;
import io.lograft.broker.schema.registry.SubjectSettings;
import io.lograft.broker.schema.service.SchemaRegistryReadService;
import io.lograft.broker.schema.service.SchemaRegistryWriteService;
import io.lograft.broker.text.JsonTrees;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Handles the schema registry's REST paths under {@code /config} and {@code /mode}. A request without a subject applies
 * to the whole schema context (a namespace of subjects).
 */
record SubjectConfigRoutes(SchemaRegistryReadService reads, SchemaRegistryWriteService changes) {
    void addTo(SchemaRegistryRouteTable routes) {
        for (String subject : List.of("", "/{subject}")) {
            routes.add("GET", "config" + subject, this::config);
            routes.add("PUT", "config" + subject, this::setConfig);
            routes.add("DELETE", "config" + subject, this::deleteConfig);
            routes.add("GET", "mode" + subject, this::mode);
            routes.add("PUT", "mode" + subject, this::setMode);
            routes.add("DELETE", "mode" + subject, this::deleteMode);
        }
    }

    private ObjectNode config(SchemaRegistryRestRequest call) {
        SchemaRegistryReadService.Settings settings = reads.settings(call.caller(), call.subject());
        if (!seesDefaults(call) && SubjectSettings.CONFIG_KEYS.stream().noneMatch(settings.own()::containsKey)) {
            throw noLevel(call);
        }
        return configJson(settings.effective(), SchemaRegistryJsonCodec.SHOWN_LEVEL);
    }

    private ObjectNode setConfig(SchemaRegistryRestRequest call) {
        ObjectNode body = call.json();
        List<String> unsupported = SchemaRegistryJsonCodec.unsupportedSettings(body);
        if (!unsupported.isEmpty()) {
            throw SchemaRegistryErrorCode.INVALID_LEVEL.because(
                    "the setting " + unsupported.getFirst() + " is not supported");
        }
        Map<String, String> given = SchemaRegistryJsonCodec.settings(body);
        Map<String, String> withRemovals = new HashMap<>(given);
        SubjectSettings.CONFIG_KEYS.stream().filter(body::has).forEach(key -> withRemovals.putIfAbsent(key, ""));
        if (withRemovals.isEmpty()) {
            throw SchemaRegistryErrorCode.INVALID_LEVEL.because(
                    "the request sets none of " + String.join(", ", SubjectSettings.CONFIG_KEYS));
        }
        var unused = changes.configure(call.caller(), new SubjectConfigChange(call.subject(), withRemovals, false));
        return configJson(given, SubjectSettings.COMPATIBILITY);
    }

    private ObjectNode deleteConfig(SchemaRegistryRestRequest call) {
        ObjectNode shown = config(call);
        Map<String, String> removals = new HashMap<>();
        SubjectSettings.CONFIG_KEYS.forEach(key -> removals.put(key, ""));
        var unused = changes.configure(call.caller(), new SubjectConfigChange(call.subject(), removals, false));
        return shown;
    }

    private static ObjectNode configJson(Map<String, String> settings, String levelName) {
        ObjectNode json = JsonTrees.newObject();
        SubjectSettings.CONFIG_KEYS.stream().filter(settings::containsKey).forEach(key -> {
            String value = settings.get(key);
            switch (key) {
                case SubjectSettings.COMPATIBILITY -> json.put(levelName, value);
                case SubjectSettings.NORMALIZE -> json.put(key, Boolean.parseBoolean(value));
                default -> json.put(key, value);
            }
        });
        return json;
    }

    private ObjectNode mode(SchemaRegistryRestRequest call) {
        SchemaRegistryReadService.Settings settings = reads.settings(call.caller(), call.subject());
        if (!seesDefaults(call) && !settings.own().containsKey(SubjectSettings.MODE)) {
            throw SchemaRegistryErrorCode.NO_MODE.because(call.subject().title() + " has no mode of its own");
        }
        return modeJson(settings.effective().get(SubjectSettings.MODE));
    }

    private ObjectNode setMode(SchemaRegistryRestRequest call) {
        String mode = SchemaRegistryJsonCodec.text(call.json(), SubjectSettings.MODE);
        if (mode.isEmpty()) {
            throw SchemaRegistryErrorCode.INVALID_MODE.because("the request has no mode");
        }
        changeMode(call, mode);
        return modeJson(mode.toUpperCase(Locale.ROOT));
    }

    private ObjectNode deleteMode(SchemaRegistryRestRequest call) {
        ObjectNode shown = mode(call);
        changeMode(call, "");
        return shown;
    }

    private void changeMode(SchemaRegistryRestRequest call, String mode) {
        var unused = changes.configure(
                call.caller(),
                new SubjectConfigChange(call.subject(), Map.of(SubjectSettings.MODE, mode), call.is("force")));
    }

    private static ObjectNode modeJson(String mode) {
        ObjectNode json = JsonTrees.newObject();
        json.put(SubjectSettings.MODE, mode);
        return json;
    }

    private static boolean seesDefaults(SchemaRegistryRestRequest call) {
        return call.subject().isContext() || call.is("defaultToGlobal");
    }

    private static SchemaRegistryException noLevel(SchemaRegistryRestRequest call) {
        return SchemaRegistryErrorCode.NO_LEVEL.because(
                call.subject().title() + " has no compatibility level of its own");
    }
}

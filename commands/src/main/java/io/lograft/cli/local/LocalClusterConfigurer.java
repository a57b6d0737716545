package io.lograft.cli.local;

import io.lograft.cli.CliFailure;
import io.lograft.cli.RemoteStoragePlace;
import io.lograft.cli.security.CertificateAuthorityDirectory;
import io.lograft.metadata.setting.RemoteStorageSettingTable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Changes what a local cluster's brokers are started with. It refuses a change that a running broker would miss. */
final class LocalClusterConfigurer {
    private final LocalClusterLayout layout;
    private final LocalBrokerProcesses processes;

    LocalClusterConfigurer(LocalClusterLayout layout, LocalBrokerProcesses processes) {
        this.layout = layout;
        this.processes = processes;
    }

    /** Enables security for all later starts by creating the certificates, unless they exist. */
    void secure() throws IOException {
        if (layout.security().exists()) {
            return;
        }
        if (isRunning()) {
            throw new CliFailure(
                    "INVALID_CONFIG",
                    "the cluster in " + layout.directory()
                            + " is running without security; run \"lograft local stop\" first");
        }
        layout.security()
                .create(
                        layout.brokerIds().stream().collect(Collectors.toMap(id -> id, id -> List.of())),
                        CertificateAuthorityDirectory.VALIDITY);
    }

    /**
     * Configures remote storage for all brokers. The URL cannot change later; the other settings can, while the brokers
     * are stopped.
     */
    void useRemoteStorage(Map<String, String> settings) throws IOException {
        Map<String, String> present = layout.remoteStorage();
        String url = settings.get(RemoteStorageSettingTable.REMOTE_URL.key());
        String presentUrl = present.getOrDefault(RemoteStorageSettingTable.REMOTE_URL.key(), url);
        if (!presentUrl.replaceFirst("/+$", "").equals(url.replaceFirst("/+$", ""))) {
            throw new CliFailure(
                    "INVALID_CONFIG",
                    "the cluster in " + layout.directory() + " has its remote storage at " + presentUrl);
        }
        if (!present.equals(settings) && isRunning()) {
            throw new CliFailure(
                    "INVALID_CONFIG",
                    "the cluster in " + layout.directory()
                            + " is running without these settings of remote storage; run \"lograft local stop\" first");
        }
        if (url.startsWith(RemoteStoragePlace.DIRECTORY)) {
            Files.createDirectories(Path.of(url.substring(RemoteStoragePlace.DIRECTORY.length())));
        }
        Files.createDirectories(layout.directory());
        Files.write(
                layout.remoteStorageFile(),
                settings.entrySet().stream()
                        .map(setting -> setting.getKey() + "=" + setting.getValue())
                        .toList());
    }

    /** Writes settings into every broker's file. Changes nothing if one is wrong, or a running broker would miss it. */
    void addSettings(List<String> sets) throws IOException {
        Map<String, String> settings = layout.checked(sets);
        Map<Path, String> texts = new LinkedHashMap<>();
        for (int id : layout.brokerIds()) {
            String former = LocalBrokerConfigEditor.read(layout.configFile(id));
            if (LocalBrokerConfigEditor.has(former, settings)) {
                continue;
            }
            if (processes.find(id).isPresent()) {
                throw new CliFailure(
                        "INVALID_CONFIG",
                        "broker " + id + " is running without these settings; run \"lograft local stop\" first");
            }
            texts.put(layout.configFile(id), LocalBrokerConfigEditor.with(former, settings));
        }
        for (Map.Entry<Path, String> file : texts.entrySet()) {
            Files.createDirectories(file.getKey().getParent());
            Files.writeString(file.getKey(), file.getValue());
        }
    }

    private boolean isRunning() throws IOException {
        for (int id : layout.brokerIds()) {
            if (processes.find(id).isPresent()) {
                return true;
            }
        }
        return false;
    }
}

package io.lograft.cli;

import io.lograft.cli.profile.ConnectionProfile;
import io.lograft.cli.profile.ConnectionProfiles;
import io.lograft.client.Credentials;
import io.lograft.model.ShellCommand;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Resolves which cluster a CLI command connects to, and with which credentials. In order of precedence:
 *
 * <ol>
 *   <li>{@code --bootstrap} and {@code --security}
 *   <li>{@code --profile}, which disables the environment variables
 *   <li>{@code LOGRAFT_PROFILE}, unless an option names an address
 *   <li>the other environment variables
 *   <li>the profile in use, unless an address is named, so that its credentials go to no other cluster
 *   <li>{@code localhost:7400}, without credentials
 * </ol>
 *
 * @param profiles is called only if a profile is needed, so that a damaged file stops no other command
 * @param isKafkaTool such a command reads no profiles, but a command that it advises does
 */
public record CliConnectionResolver(
        Optional<String> bootstrapOption,
        Optional<String> securityOption,
        Optional<String> profileOption,
        Map<String, String> environment,
        Supplier<ConnectionProfiles> profiles,
        boolean isKafkaTool) {
    static final String DEFAULT_BOOTSTRAP = "localhost:7400";

    /** The value of {@code LOGRAFT_BOOTSTRAP}. */
    public static Optional<String> bootstrapVariable(Map<String, String> environment) {
        return variable(environment, "LOGRAFT_BOOTSTRAP");
    }

    /** The value of {@code LOGRAFT_PROFILE}. */
    public static Optional<String> profileVariable(Map<String, String> environment) {
        return variable(environment, "LOGRAFT_PROFILE");
    }

    /**
     * Reads an environment variable. An empty one counts as unset, because compose files pass unset variables as
     * ${NAME:-}.
     */
    private static Optional<String> variable(Map<String, String> environment, String name) {
        return Optional.ofNullable(environment.get(name)).filter(value -> !value.isBlank());
    }

    String bootstrap() {
        Optional<ConnectionProfile> profile = profile();
        return bootstrapOption
                .or(() -> profile.map(ConnectionProfile::bootstrap))
                .or(() -> bootstrapVariable(environment))
                .orElse(DEFAULT_BOOTSTRAP);
    }

    Optional<Path> security() {
        if (securityOption.isPresent()) {
            return securityOption.filter(files -> !files.isBlank()).map(Path::of);
        }
        return variable(environment, Credentials.VARIABLE)
                .filter(files -> profileName().isEmpty())
                .map(Path::of)
                .or(() -> profile().flatMap(ConnectionProfile::security));
    }

    /** Returns the profile that applies to this command. */
    private Optional<ConnectionProfile> profile() {
        if (profileName().isPresent()) {
            return profileName().map(profiles.get()::named);
        }
        return namesAddress() ? Optional.empty() : profiles.get().inUse();
    }

    public boolean readsProfiles() {
        return profileOption.isPresent() || !namesAddress();
    }

    /** Returns the profile that applies, unless {@code --profile} named it. */
    public Optional<ConnectionProfile> implicitProfile() {
        return profileOption.isPresent() ? Optional.empty() : profile();
    }

    private Optional<String> profileName() {
        if (profileOption.isPresent() || bootstrapOption.isPresent()) {
            return profileOption;
        }
        Optional<String> name = profileVariable(environment);
        if (name.isPresent() && namesAddress()) {
            // Either may be left over in the shell, so a guess could change the wrong cluster.
            throw new CliFailure(
                    CliFailure.USAGE,
                    "LOGRAFT_PROFILE and LOGRAFT_BOOTSTRAP are both set; unset one, or pass --profile or --bootstrap");
        }
        return name;
    }

    private boolean namesAddress() {
        return bootstrapOption.or(() -> bootstrapVariable(environment)).isPresent();
    }

    /** Returns the options that point another command at the same cluster with the same credentials, each preceded by a space. */
    String options() {
        return clusterOptions()
                + securityOption
                        .map(directory -> " --security " + ShellCommand.word(directory))
                        .orElse("");
    }

    private String clusterOptions() {
        String profile = profileOption
                .map(name -> " --profile " + ShellCommand.word(name))
                .orElse("");
        if (profileOption.isEmpty() && profileVariable(environment).isPresent()) {
            return bootstrapOption
                    .map(address -> " --bootstrap " + ShellCommand.word(address))
                    .orElseGet(() ->
                            " --profile " + ShellCommand.word(profileName().orElseThrow()));
        }
        CliConnectionResolver withoutAddress = new CliConnectionResolver(
                Optional.empty(), securityOption, profileOption, environment, profiles, isKafkaTool);
        boolean mayUseProfile = isKafkaTool && bootstrapVariable(environment).isEmpty();
        return withoutAddress.bootstrap().equals(bootstrap()) && !mayUseProfile
                ? profile
                : profile + " --bootstrap " + ShellCommand.word(bootstrap());
    }

    /** Returns whether this local address is a bootstrap broker of commands that name no cluster. */
    public boolean isDefault(String localAddress) {
        if (profileVariable(environment).isPresent()) {
            return false;
        }
        String usual = new CliConnectionResolver(
                        Optional.empty(), Optional.empty(), Optional.empty(), environment, profiles, isKafkaTool)
                .bootstrap();
        return List.of(usual.replace("localhost:", "127.0.0.1:").split(",", -1)).contains(localAddress);
    }

    /** Returns the error message for a refused connection, with advice. */
    String noBrokerAdvice() {
        String start = "no broker answers at " + bootstrap();
        if (bootstrapOption.isPresent()) {
            return start + " (connection refused); start the cluster, or correct --bootstrap";
        }
        Optional<String> source = profile()
                .map(profile -> "profile " + profile.name())
                .or(() -> bootstrapVariable(environment).map(address -> "LOGRAFT_BOOTSTRAP"));
        return start
                + source.map(name -> ", the address of " + name + " (connection refused); start that cluster")
                        .orElse(" (connection refused); start a cluster with \"lograft local start\"")
                + ", or name another with --bootstrap HOST:PORT or --profile NAME";
    }
}

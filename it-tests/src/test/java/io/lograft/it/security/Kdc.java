package io.lograft.it.security;

import io.lograft.it.fixtures.Eventually;
import io.lograft.it.fixtures.Operator;
import io.lograft.it.fixtures.Shell;
import io.lograft.testing.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * MIT's Kerberos server on loopback. {@code it-tests/needs.sh} unpacks it, so its tests have the tag "kerberos". Every
 * client and broker gets this server's {@code krb5.conf}, which forbids all look-ups by DNS.
 */
public final class Kdc implements AutoCloseable {
    public static final String REALM = "LOGRAFT.TEST";

    private static final String MODULE = "com.sun.security.auth.module.Krb5LoginModule required refreshKrb5Config=true";
    private static final Path PROGRAMS = Shell.ROOT.resolve("target/kerberos/usr");

    /** This server knows no groups. These lines put 40 KB of other text into the tickets of {@link #withLargeTickets}. */
    private static final String PADDING = IntStream.range(0, 40)
            .mapToObj(line -> "spake_preauth_indicator = " + line + "x".repeat(1_000))
            .collect(Collectors.joining("\n"));

    private final Path directory;
    private final Path settings;
    private final Process server;

    /** Returns once the server listens. */
    public Kdc(Path parent) throws IOException, InterruptedException {
        directory = Files.createDirectory(parent.resolve("kdc"));
        int port = FreePorts.one();
        settings = Files.writeString(directory.resolve("krb5.conf"), """
                [libdefaults]
                default_realm = %1$s
                dns_lookup_kdc = false
                dns_lookup_realm = false
                dns_uri_lookup = false
                dns_canonicalize_hostname = false
                rdns = false
                qualify_shortname = ""
                udp_preference_limit = 1
                spake_preauth_groups = edwards25519
                [realms]
                %1$s = {
                  kdc = 127.0.0.1:%2$d
                }
                """.formatted(REALM, port));
        Files.writeString(
                directory.resolve("kdc.conf"), """
                [kdcdefaults]
                kdc_listen = 127.0.0.1:%2$d
                kdc_tcp_listen = 127.0.0.1:%2$d
                [realms]
                %1$s = {
                  database_name = %3$s/principals
                  key_stash_file = %3$s/stash
                  %5$s
                }
                [dbmodules]
                db_module_dir = %4$s
                [logging]
                default = FILE:%3$s/log
                """.formatted(REALM, port, directory, databaseModules(), PADDING));
        shell().run(Operator.WAIT, program("kdb5_util"), "create", "-s", "-P", "master")
                .orFail();
        ProcessBuilder builder = new ProcessBuilder(program("krb5kdc"), "-n")
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("out").toFile());
        builder.environment().putAll(variables());
        server = builder.start();
        try {
            Eventually.holds(Operator.WAIT, "the KDC listens", () -> {
                try (Socket probe = new Socket(InetAddress.getLoopbackAddress(), port)) {
                    return probe.isConnected();
                }
            });
        } catch (AssertionError silent) {
            close();
            throw silent;
        }
    }

    private static Path databaseModules() throws IOException {
        try (Stream<Path> files = Files.walk(PROGRAMS.resolve("lib"))) {
            return files.filter(file -> file.endsWith("db2.so"))
                    .findFirst()
                    .orElseThrow()
                    .getParent();
        }
    }

    private static String program(String name) {
        return PROGRAMS.resolve("sbin").resolve(name).toString();
    }

    /** For programs of all kinds. Each call has an empty cache of tickets. */
    public Map<String, String> variables() {
        return Map.of(
                "KRB5_CONFIG",
                settings.toString(),
                "KRB5_KDC_PROFILE",
                directory.resolve("kdc.conf").toString(),
                "KRB5CCNAME",
                "FILE:" + directory.resolve("tickets-" + UUID.randomUUID()),
                "JAVA_TOOL_OPTIONS",
                "-Djava.security.krb5.conf=" + settings);
    }

    /** Runs programs that share one new cache of tickets. */
    public Shell shell() {
        Shell shell = Shell.asBuilt();
        for (Map.Entry<String, String> variable : variables().entrySet()) {
            shell = shell.with(variable.getKey(), variable.getValue());
        }
        return shell;
    }

    /** Makes the clients in this JVM use this server. */
    void serveThisJvm() {
        System.setProperty("java.security.krb5.conf", settings.toString());
    }

    /** Runs a command of kadmin. */
    void admin(String... command) throws IOException, InterruptedException {
        shell().run(
                        Operator.WAIT,
                        Stream.concat(Stream.of(program("kadmin.local"), "-p", "tests"), Stream.of(command))
                                .toArray(String[]::new))
                .orFail();
    }

    /** Creates principals, and returns a new keytab with their keys. */
    public Path keytab(String... principals) throws IOException, InterruptedException {
        Path keytab = directory.resolve(UUID.randomUUID() + ".keytab");
        for (String principal : principals) {
            admin("add_principal", "-randkey", principal);
            admin("ktadd", "-k", keytab.toString(), principal);
        }
        return keytab;
    }

    /** Creates a principal, and returns the JAAS entry by which a Java client is that principal. */
    public String jaasEntry(String principal) throws IOException, InterruptedException {
        return MODULE + " useKeyTab=true keyTab=\"" + keytab(principal) + "\" principal=\"" + principal + "@" + REALM
                + "\";";
    }

    /**
     * Creates a principal, and returns the JAAS entry with which a Java client authenticates as it. The principal's
     * tickets are as large as those of a user with many groups in Active Directory.
     */
    String withLargeTickets(String principal) throws IOException, InterruptedException {
        String keytab = keytab(principal).toString();
        admin("modify_principal", "+requires_preauth", principal);
        String cache = keytab + ".tickets";
        shell().run(Operator.WAIT, "kinit", "-c", cache, "-kt", keytab, principal)
                .orFail();
        return MODULE + " useTicketCache=true ticketCache=\"" + cache + "\";";
    }

    @Override
    public void close() {
        server.destroyForcibly().onExit().join();
    }
}

package io.lograft.broker.app.config;

import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.ServerSocket;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Looks up host names, and checks whether a TCP port is in use or a file exists. The translation of a
 * Kafka broker's settings into Lograft's needs these checks.
 */
public interface LocalMachineProbe {
    /** Returns true if the host is a name or an address of this machine. */
    boolean isLocalHost(String host);

    /** Returns the address at which a listener with this host would be bound, or empty if the name is unknown. */
    Optional<InetAddress> address(String host);

    /** Returns true if a program listens on this TCP port. */
    boolean isPortInUse(int port);

    boolean exists(String file);

    /** The machine that this process runs on. */
    static LocalMachineProbe real() {
        return new LocalMachineProbe() {
            @Override
            public boolean isLocalHost(String host) {
                try {
                    InetAddress address = InetAddress.getByName(host);
                    return address.isLoopbackAddress() || NetworkInterface.getByInetAddress(address) != null;
                } catch (UnknownHostException | SocketException unknown) {
                    return false;
                }
            }

            @Override
            public Optional<InetAddress> address(String host) {
                try {
                    return Optional.of(InetAddress.getByName(host));
                } catch (UnknownHostException unknown) {
                    return Optional.empty();
                }
            }

            @Override
            public boolean isPortInUse(int port) {
                try (ServerSocket probe = new ServerSocket(port)) {
                    return !probe.isBound();
                } catch (IOException taken) {
                    return true;
                }
            }

            @Override
            public boolean exists(String file) {
                return Files.exists(Path.of(file));
            }
        };
    }
}

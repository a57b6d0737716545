package io.lograft.broker.access.login;

import java.util.List;

/** The Kerberos name of a server, such as {@code kafka/host1.example.com@EXAMPLE.COM}. */
record KerberosServicePrincipal(List<String> components, String realm) {
    KerberosServicePrincipal {
        components = List.copyOf(components);
    }

    boolean isOf(String service) {
        return !components.isEmpty() && components.getFirst().equalsIgnoreCase(service);
    }

    boolean isAt(String host) {
        return components.size() == 2 && components.getLast().equalsIgnoreCase(host);
    }

    @Override
    public String toString() {
        return String.join("/", components) + "@" + realm;
    }
}

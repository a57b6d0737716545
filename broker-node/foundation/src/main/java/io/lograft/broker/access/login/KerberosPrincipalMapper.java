package io.lograft.broker.access.login;

/** Maps a Kerberos principal to a user name. */
@FunctionalInterface
public interface KerberosPrincipalMapper {
    /**
     * The user's name for a principal such as {@code alice@EXAMPLE.COM}. Throws IllegalArgumentException if it has none.
     *
     * @param defaultRealm the realm of the rule DEFAULT
     */
    String userOf(String principal, String defaultRealm);
}

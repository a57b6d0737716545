package io.lograft.broker.remote.azure;

import io.lograft.broker.remote.config.AzureLocation;
import io.lograft.broker.remote.config.CloudStoreSettings;

/** A container and key prefix, with the settings for reaching it. */
record AzureContainerAddress(AzureLocation location, CloudStoreSettings access) {
    /** The URL and the access must have passed {@link CloudStoreSettings#faultWith}. */
    static AzureContainerAddress at(String url, CloudStoreSettings access) {
        return new AzureContainerAddress(AzureLocation.of(url), access);
    }

    String accountUrl() {
        return location.accountUrl(access.endpoint());
    }

    /** Returns the setting that names the source of credentials, with its value. */
    String source() {
        return access.names().of("credentials") + "=" + access.credentials().orElseThrow();
    }

    /** Returns the name of the setting that chooses the host. */
    String settingOfHost() {
        return access.endpoint().isPresent()
                ? access.names().of("endpoint")
                : "the account in " + access.names().url();
    }

    @Override
    public String toString() {
        return location + (access.endpoint().isPresent() ? " at " + accountUrl() : "");
    }
}

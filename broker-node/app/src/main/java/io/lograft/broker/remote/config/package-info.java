/**
 * The settings with which a bucket or container is reached, and their checks: {@link
 * io.lograft.broker.remote.config.CloudStoreSettings}. They are in the core, because it checks every setting of a broker.
 *
 * <p>These are immutable values, and use no library of a cloud.
 */
package io.lograft.broker.remote.config;

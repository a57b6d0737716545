package io.lograft.broker.app.schema;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * Where an external schema registry is, as a setting or a command names it.
 *
 * @param securityDirectory has the certificates and credentials for it
 */
public record ExternalRegistryAddress(List<SchemaRegistryUrl> urls, Optional<Path> securityDirectory) {}

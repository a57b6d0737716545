package io.lograft.broker.app.config;

import java.util.Optional;

/**
 * A Kafka broker setting whose meaning Lograft cannot preserve, and which therefore fails the start.
 *
 * @param line the setting as written, or only its key if the value may be secret
 * @param fix what the operator can do about it
 * @param waivedBy a Lograft setting that resolves the problem if it is set. Any configuration source may set it, so
 *     only the configuration loader can check that.
 */
public record UnsupportedKafkaSetting(String line, String fix, Optional<String> waivedBy) {
    ConfigException.Fault fault(String origin) {
        return new ConfigException.Fault(line, line + " from " + origin + " cannot be kept: " + fix, fix, false);
    }
}

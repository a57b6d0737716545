package io.lograft.broker.app.config;

import java.util.Optional;

/**
 * A line of a Kafka broker's settings that would mean something else here, so that the broker does not start with it.
 *
 * @param line as it is written, or only its name if the value may be secret
 * @param cure what the operator can do
 * @param waivedBy one of Lograft's settings that settles it. Any source may give that, so only the loader can tell.
 */
public record UnkeptLine(String line, String cure, Optional<String> waivedBy) {
    ConfigException.Fault fault(String origin) {
        return new ConfigException.Fault(line, line + " from " + origin + " cannot be kept: " + cure, cure);
    }
}

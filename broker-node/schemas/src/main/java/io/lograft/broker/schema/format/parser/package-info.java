/** The entry to the three formats. It stands apart so that what they share does not depend on them. */
package io.lograft.broker.schema.format.parser;

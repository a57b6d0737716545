package io.lograft.broker.health;

import io.lograft.metadata.command.HealthVerdict;

/** A current problem of a broker or log directory, with a description for operators. */
record BrokerSymptom(HealthVerdict.Kind kind, String detail) {}

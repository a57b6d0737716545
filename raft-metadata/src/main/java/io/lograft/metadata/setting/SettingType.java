package io.lograft.metadata.setting;

/** The types of settings, as Kafka names them. */
public enum SettingType {
    BOOLEAN,
    STRING,
    INT,
    LONG,
    DOUBLE,
    LIST
}

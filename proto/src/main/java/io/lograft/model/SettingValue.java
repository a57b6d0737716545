package io.lograft.model;

/** The unparsed value of a setting, and where it was set. */
public record SettingValue(String text, String origin) {}

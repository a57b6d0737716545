package io.lograft.model;

/** The value of a setting as it is written, and the place that sets it. */
public record SettingValue(String text, String origin) {}

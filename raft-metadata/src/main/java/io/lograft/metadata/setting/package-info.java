/**
 * The definitions of all broker, topic and group settings.
 *
 * <p>{@link io.lograft.metadata.setting.SettingTable} is the entry point. Each
 * {@link io.lograft.metadata.setting.Setting} in it has its keys, type, default, allowed values and description. The
 * broker's configuration, the quorum's validation, DescribeConfigs, {@code config/broker.properties} and
 * {@code docs/reference/settings.md} all derive from the table.
 *
 * <p>Each section declares its settings in one file, such as {@link io.lograft.metadata.setting.MirrorSettingTable}. To
 * add a section, write such a file, and list it in {@code SettingSection} and {@code SettingTable.rowsOf}.
 *
 * <p>A value has two forms. Users write {@code 7d} or {@code Compact}. The metadata hold the normalized <i>plain</i>
 * form, {@code 604800000} or {@code compact}. The broker that receives a request converts it, so that voters of
 * different builds validate the same text.
 *
 * <p>Threading: everything here is immutable.
 *
 * <p>May use the model only.
 */
package io.lograft.metadata.setting;

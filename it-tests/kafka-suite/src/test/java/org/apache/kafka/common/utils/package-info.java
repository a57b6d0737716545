/** What the older tests of Kafka's clients still look for in this package of Kafka's library. */
package org.apache.kafka.common.utils;

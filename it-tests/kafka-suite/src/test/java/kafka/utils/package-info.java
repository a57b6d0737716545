/** What the older Scala helpers of Kafka's tests still look for in this package of Kafka's server. */
package kafka.utils;

<?xml version="1.0" encoding="UTF-8"?>
<!-- The log of the benchmark's clients. They warn of every retry while a broker is down, so only errors are shown. -->
<configuration>
  <appender name="errors" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder><pattern>%level %logger{0}: %message%n</pattern></encoder>
  </appender>
  <!-- The admin client logs an error while a new topic has not reached every broker. Real failures reach its callers. -->
  <logger name="org.apache.kafka.clients.admin" level="OFF"/>
  <root level="ERROR"><appender-ref ref="errors"/></root>
</configuration>

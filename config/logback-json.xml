<!-- Writes a broker's log to rotated files, with one JSON document on each line:
       LOGRAFT_JAVA_OPTS="-Dlogback.configurationFile=config/logback-json.xml -Dlograft.logs=/var/log/lograft"
     Without such a file a broker writes plain lines to its standard output. -->
<configuration>
  <appender name="files" class="ch.qos.logback.core.rolling.RollingFileAppender">
    <file>${lograft.logs:-.}/broker.log</file>
    <rollingPolicy class="ch.qos.logback.core.rolling.SizeAndTimeBasedRollingPolicy">
      <fileNamePattern>${lograft.logs:-.}/broker.%d{yyyy-MM-dd, UTC}.%i.log.gz</fileNamePattern>
      <maxFileSize>100MB</maxFileSize>
      <maxHistory>14</maxHistory>
      <totalSizeCap>2GB</totalSizeCap>
    </rollingPolicy>
    <encoder class="ch.qos.logback.classic.encoder.JsonEncoder">
      <withFormattedMessage>true</withFormattedMessage>
      <withMessage>false</withMessage>
      <withArguments>false</withArguments>
    </encoder>
  </appender>
  <!-- Libraries that tell more than an operator wants to know. -->
  <logger name="org.apache.ratis" level="WARN"/>
  <logger name="io.netty" level="WARN"/>
  <logger name="io.grpc" level="WARN"/>
  <logger name="org.apache.hc" level="WARN"/>
  <logger name="software.amazon" level="WARN"/>
  <logger name="com.azure" level="OFF"/>
  <root level="INFO">
    <appender-ref ref="files"/>
  </root>
</configuration>

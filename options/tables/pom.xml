<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.lograft</groupId>
    <artifactId>lograft-options</artifactId>
    <version>0.9.0-SNAPSHOT</version>
  </parent>
  <artifactId>lograft-table-commands</artifactId>
  <name>Lograft option: tables</name>
  <description>The commands "lograft table run" and "lograft table status".</description>

  <!-- Brokers and all commands get these. So Iceberg and its libraries belong in the module "worker". -->
  <dependencies>
    <dependency><groupId>io.lograft</groupId><artifactId>lograft-commands</artifactId></dependency>
    <!-- "table run" finds its schema registry as "consume" does. -->
    <dependency><groupId>io.lograft</groupId><artifactId>lograft-schemas</artifactId></dependency>
  </dependencies>

  <profiles>
    <profile>
      <id>this-option</id>
      <activation><property><name>option</name><value>tables</value></property></activation>
      <properties><skipUnitTests>false</skipUnitTests></properties>
    </profile>
  </profiles>
</project>

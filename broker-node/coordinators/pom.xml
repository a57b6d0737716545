<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.lograft</groupId>
    <artifactId>lograft-broker</artifactId>
    <version>0.9.0-SNAPSHOT</version>
  </parent>
  <artifactId>lograft-broker-coordinators</artifactId>
  <name>Lograft broker: coordinators</name>
  <description>The coordinators of groups and transactions.</description>

  <properties>
    <test.compiler.flags>${test.optimising.flags}</test.compiler.flags>
  </properties>

  <dependencies>
    <dependency><groupId>io.lograft</groupId><artifactId>lograft-broker-replication</artifactId></dependency>
  </dependencies>

  <profiles>
    <profile>
      <id>tests</id>
      <activation><property><name>maven.test.skip</name><value>!true</value></property></activation>
      <dependencies>
        <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-clients</artifactId><scope>test</scope></dependency>
        <dependency><groupId>io.lograft</groupId><artifactId>lograft-broker-foundation</artifactId><type>test-jar</type><scope>test</scope></dependency>
        <dependency><groupId>io.lograft</groupId><artifactId>lograft-broker-log</artifactId><type>test-jar</type><scope>test</scope></dependency>
        <dependency><groupId>io.lograft</groupId><artifactId>lograft-broker-controller</artifactId><type>test-jar</type><scope>test</scope></dependency>
        <dependency><groupId>io.lograft</groupId><artifactId>lograft-broker-replication</artifactId><type>test-jar</type><scope>test</scope></dependency>
      </dependencies>
    </profile>
  </profiles>
</project>

<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.lograft</groupId>
    <artifactId>lograft-options</artifactId>
    <version>0.9.0-SNAPSHOT</version>
  </parent>
  <artifactId>lograft-mirrors</artifactId>
  <name>Lograft option: mirrors</name>
  <description>Copies of another cluster's topics, and the change-over to them.</description>

  <dependencies>
    <dependency><groupId>io.lograft</groupId><artifactId>lograft-commands</artifactId></dependency>
    <!-- A mirror copies the positions of its source's queues. -->
    <dependency><groupId>io.lograft</groupId><artifactId>lograft-queues</artifactId></dependency>
    <!-- A mirror copies the schemas of its source into the registry. -->
    <dependency><groupId>io.lograft</groupId><artifactId>lograft-schemas</artifactId></dependency>
  </dependencies>

  <profiles>
    <profile>
      <id>tests</id>
      <activation><property><name>maven.test.skip</name><value>!true</value></property></activation>
      <dependencies>
        <dependency><groupId>io.lograft</groupId><artifactId>lograft-broker-foundation</artifactId><type>test-jar</type><scope>test</scope></dependency>
        <dependency><groupId>io.lograft</groupId><artifactId>lograft-broker-inspection</artifactId><type>test-jar</type><scope>test</scope></dependency>
        <dependency><groupId>io.lograft</groupId><artifactId>lograft-broker-log</artifactId><type>test-jar</type><scope>test</scope></dependency>
        <dependency><groupId>io.lograft</groupId><artifactId>lograft-broker-controller</artifactId><type>test-jar</type><scope>test</scope></dependency>
        <dependency><groupId>io.lograft</groupId><artifactId>lograft-broker-replication</artifactId><type>test-jar</type><scope>test</scope></dependency>
        <dependency><groupId>io.lograft</groupId><artifactId>lograft-remote-storage</artifactId><scope>test</scope></dependency>
        <dependency><groupId>io.lograft</groupId><artifactId>lograft-remote-storage</artifactId><type>test-jar</type><scope>test</scope></dependency>
        <dependency><groupId>io.lograft</groupId><artifactId>lograft-broker-protocols</artifactId><type>test-jar</type><scope>test</scope></dependency>
      </dependencies>
    </profile>
    <profile>
      <id>this-option</id>
      <activation><property><name>option</name><value>mirrors</value></property></activation>
      <properties><skipUnitTests>false</skipUnitTests></properties>
    </profile>
  </profiles>
</project>

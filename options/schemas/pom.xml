<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.lograft</groupId>
    <artifactId>lograft-options</artifactId>
    <version>0.9.0-SNAPSHOT</version>
  </parent>
  <artifactId>lograft-schemas</artifactId>
  <name>Lograft option: schemas</name>
  <description>The schema registry, with Avro, Protobuf and JSON Schema.</description>

  <dependencies>
    <dependency><groupId>io.lograft</groupId><artifactId>lograft-commands</artifactId></dependency>
    <dependency><groupId>com.google.protobuf</groupId><artifactId>protobuf-java-util</artifactId></dependency>
    <dependency><groupId>org.apache.avro</groupId><artifactId>avro</artifactId></dependency>
    <dependency><groupId>com.networknt</groupId><artifactId>json-schema-validator</artifactId></dependency>
  </dependencies>

  <profiles>
    <profile>
      <id>tests</id>
      <activation><property><name>maven.test.skip</name><value>!true</value></property></activation>
      <dependencies>
        <dependency><groupId>io.lograft</groupId><artifactId>lograft-broker-foundation</artifactId><type>test-jar</type><scope>test</scope></dependency>
        <dependency><groupId>io.lograft</groupId><artifactId>lograft-broker-inspection</artifactId><type>test-jar</type><scope>test</scope></dependency>
        <dependency><groupId>io.lograft</groupId><artifactId>lograft-client</artifactId><type>test-jar</type><scope>test</scope></dependency>
        <dependency><groupId>io.grpc</groupId><artifactId>grpc-inprocess</artifactId><scope>test</scope></dependency>
      </dependencies>
    </profile>
    <profile>
      <id>this-option</id>
      <activation><property><name>option</name><value>schemas</value></property></activation>
      <properties><skipUnitTests>false</skipUnitTests></properties>
    </profile>
  </profiles>
</project>

<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.lograft</groupId>
    <artifactId>lograft-options</artifactId>
    <version>0.9.0-SNAPSHOT</version>
  </parent>
  <artifactId>lograft-remote-storage</artifactId>
  <name>Lograft option: remote storage</name>
  <description>Tiers, backups and restores, in a directory, in S3 or in Azure.</description>

  <dependencies>
    <dependency><groupId>io.lograft</groupId><artifactId>lograft-commands</artifactId></dependency>
    <!-- A backup contains the positions of queues. -->
    <dependency><groupId>io.lograft</groupId><artifactId>lograft-queues</artifactId></dependency>
    <!-- A backup contains the schema registry. -->
    <dependency><groupId>io.lograft</groupId><artifactId>lograft-schemas</artifactId></dependency>
    <!-- STS exchanges a web identity for credentials. -->
    <dependency><groupId>software.amazon.awssdk</groupId><artifactId>s3</artifactId></dependency>
    <dependency><groupId>software.amazon.awssdk</groupId><artifactId>sts</artifactId></dependency>
    <dependency><groupId>software.amazon.awssdk</groupId><artifactId>apache5-client</artifactId></dependency>
    <dependency><groupId>com.azure</groupId><artifactId>azure-storage-blob</artifactId></dependency>
    <dependency><groupId>org.apache.httpcomponents.client5</groupId><artifactId>httpclient5</artifactId></dependency>
  </dependencies>

  <profiles>
    <profile>
      <id>tests</id>
      <activation><property><name>maven.test.skip</name><value>!true</value></property></activation>
      <dependencies>
        <dependency><groupId>io.lograft</groupId><artifactId>lograft-broker-foundation</artifactId><type>test-jar</type><scope>test</scope></dependency>
        <dependency><groupId>io.lograft</groupId><artifactId>lograft-broker-log</artifactId><type>test-jar</type><scope>test</scope></dependency>
        <dependency><groupId>io.lograft</groupId><artifactId>lograft-broker-controller</artifactId><type>test-jar</type><scope>test</scope></dependency>
        <dependency><groupId>io.lograft</groupId><artifactId>lograft-broker-replication</artifactId><type>test-jar</type><scope>test</scope></dependency>
      </dependencies>
    </profile>
    <profile>
      <id>this-option</id>
      <activation><property><name>option</name><value>remote-storage</value></property></activation>
      <properties><skipUnitTests>false</skipUnitTests></properties>
    </profile>
  </profiles>
</project>

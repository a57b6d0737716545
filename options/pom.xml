<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <!-- An option is built and tested as the broker's modules are. -->
  <parent>
    <groupId>io.lograft</groupId>
    <artifactId>lograft-broker</artifactId>
    <version>0.9.0-SNAPSHOT</version>
    <relativePath>../broker-node</relativePath>
  </parent>
  <artifactId>lograft-options</artifactId>
  <packaging>pom</packaging>
  <name>Lograft options</name>

  <!-- If one option needs another, its pom says so. -->
  <modules>
    <module>queues</module>
    <module>schemas</module>
    <module>mirrors</module>
    <module>remote-storage</module>
    <module>tables</module>
  </modules>
</project>

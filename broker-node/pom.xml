<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.lograft</groupId>
    <artifactId>lograft</artifactId>
    <version>0.9.0-SNAPSHOT</version>
  </parent>
  <artifactId>lograft-broker</artifactId>
  <packaging>pom</packaging>
  <name>Lograft broker</name>

  <!-- A module may use only those above it. -->
  <modules>
    <module>foundation</module>
    <module>log</module>
    <module>controller</module>
    <module>replication</module>
    <module>coordinators</module>
    <module>protocols</module>
    <module>inspection</module>
    <module>app</module>
    <module>simulation</module>
  </modules>

  <properties>
    <!-- While the tests of sessions and voters wait, others have the cores. -->
    <forkCount>3</forkCount>
    <!-- For the modules whose simulations and crash tests run long enough for the optimising compiler. -->
    <test.optimising.flags>-XX:FreqInlineSize=70 -XX:MaxInlineLevel=6 -XX:InlineSmallCode=1000</test.optimising.flags>
  </properties>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <executions>
          <execution>
            <id>for-other-tests</id><goals><goal>test-jar</goal></goals>
            <configuration>
              <includes><include>io/lograft/**</include><include>logback-test.xml</include></includes>
              <excludes><exclude>**/*Test.class</exclude><exclude>**/*Test$*.class</exclude></excludes>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- A build of the product alone neither downloads nor builds what only the tests need. Each module adds its own. -->
    <profile>
      <id>tests</id>
      <activation><property><name>maven.test.skip</name><value>!true</value></property></activation>
      <dependencies>
        <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><scope>test</scope></dependency>
        <dependency><groupId>io.lograft</groupId><artifactId>lograft-proto</artifactId><type>test-jar</type><scope>test</scope></dependency>
      </dependencies>
    </profile>
  </profiles>
</project>

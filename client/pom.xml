<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.lograft</groupId>
    <artifactId>lograft</artifactId>
    <version>0.9.0-SNAPSHOT</version>
  </parent>
  <artifactId>lograft-client</artifactId>
  <name>Lograft Java SDK</name>
  <properties>
    <library.versions.skip>false</library.versions.skip>
  </properties>
  <dependencies>
    <dependency><groupId>io.lograft</groupId><artifactId>lograft-proto</artifactId></dependency>
    <dependency><groupId>io.grpc</groupId><artifactId>grpc-netty</artifactId></dependency>
    <!-- grpc-netty brings it at run time. GrpcCoreProviders names two of its classes. -->
    <dependency><groupId>io.grpc</groupId><artifactId>grpc-core</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-transport-classes-epoll</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-transport-native-epoll</artifactId><classifier>linux-x86_64</classifier></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-transport-native-epoll</artifactId><classifier>linux-aarch_64</classifier></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <!-- For LograftMetrics alone; an application that uses it brings its own Micrometer. -->
    <dependency><groupId>io.micrometer</groupId><artifactId>micrometer-core</artifactId><version>${micrometer.version}</version><optional>true</optional></dependency>
    <!-- The same for LograftTracing and OpenTelemetry. -->
    <dependency><groupId>io.opentelemetry</groupId><artifactId>opentelemetry-api</artifactId><version>${opentelemetry.version}</version><optional>true</optional></dependency>
  </dependencies>

  <build>
    <plugins>
      <!-- The tests of the command line use the fake cluster too. -->
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <executions>
          <execution>
            <id>for-other-tests</id><goals><goal>test-jar</goal></goals>
            <configuration><includes><include>io/lograft/client/fake/**</include></includes></configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- A build of the product alone neither downloads nor builds what only the tests need. -->
    <profile>
      <id>tests</id>
      <activation><property><name>maven.test.skip</name><value>!true</value></property></activation>
      <dependencies>
        <dependency><groupId>io.grpc</groupId><artifactId>grpc-inprocess</artifactId><scope>test</scope></dependency>
        <dependency><groupId>io.lograft</groupId><artifactId>lograft-proto</artifactId><type>test-jar</type><scope>test</scope></dependency>
        <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-clients</artifactId><scope>test</scope></dependency>
        <dependency><groupId>io.opentelemetry</groupId><artifactId>opentelemetry-sdk-testing</artifactId><version>${opentelemetry.version}</version><scope>test</scope></dependency>
      </dependencies>
    </profile>
  </profiles>
</project>

<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.lograft</groupId>
    <artifactId>lograft</artifactId>
    <version>0.9.0-SNAPSHOT</version>
  </parent>
  <artifactId>lograft-it-tests</artifactId>
  <name>Lograft tests with real processes</name>

  <properties>
    <!-- All tests here need the packaged jars, so Failsafe runs them. -->
    <skipUnitTests>true</skipUnitTests>
  </properties>

  <dependencies>
    <dependency><groupId>io.lograft</groupId><artifactId>lograft-cli</artifactId></dependency>
    <dependency><groupId>io.lograft</groupId><artifactId>lograft-broker-foundation</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>io.lograft</groupId><artifactId>lograft-broker-log</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>io.lograft</groupId><artifactId>lograft-remote-storage</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>io.lograft</groupId><artifactId>lograft-broker-inspection</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>org.testcontainers</groupId><artifactId>testcontainers</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.testcontainers</groupId><artifactId>testcontainers-junit-jupiter</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.testcontainers</groupId><artifactId>testcontainers-kafka</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.lograft</groupId><artifactId>lograft-proto</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>io.lograft</groupId><artifactId>lograft-client</artifactId><type>test-jar</type><scope>test</scope></dependency>
    <dependency><groupId>io.lograft</groupId><artifactId>lograft-testcontainers</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.opentelemetry</groupId><artifactId>opentelemetry-sdk-testing</artifactId><version>${opentelemetry.version}</version><scope>test</scope></dependency>
    <!-- The databases of the manual's programs, and of the shop. -->
    <dependency><groupId>org.postgresql</groupId><artifactId>postgresql</artifactId><version>42.7.15</version><scope>test</scope></dependency>
    <dependency><groupId>com.h2database</groupId><artifactId>h2</artifactId><version>2.6.260</version><scope>test</scope></dependency>
    <!-- Has Maven copy S3Proxy to target/s3proxy before the tests run, and puts nothing on their class path. -->
    <dependency>
      <groupId>io.lograft</groupId><artifactId>lograft-s3proxy</artifactId><version>${project.version}</version><type>pom</type><scope>test</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <!-- The same for the jars in options/tables/worker/target/dist. The brokers of the tests have this class path, and must not get them. -->
    <dependency>
      <groupId>io.lograft</groupId><artifactId>lograft-tables</artifactId><version>${project.version}</version><type>pom</type><scope>test</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
    <!-- The same for the shaded SDK, with which the tests compile applications. -->
    <dependency>
      <groupId>io.lograft</groupId><artifactId>lograft-sdk</artifactId><version>${project.version}</version><type>pom</type><scope>test</scope>
      <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <!-- The classes that start brokers and wait are used by kafka-suite as well. -->
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <executions>
          <execution><id>for-other-tests</id><goals><goal>test-jar</goal></goals></execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <!-- Testcontainers needs no image of its own: containers are removed by the tests, and the engine is local. -->
          <environmentVariables>
            <TESTCONTAINERS_RYUK_DISABLED>true</TESTCONTAINERS_RYUK_DISABLED>
            <TESTCONTAINERS_HOST_OVERRIDE>localhost</TESTCONTAINERS_HOST_OVERRIDE>
          </environmentVariables>
        </configuration>
        <!-- All containers are one control group, which Linux may give no more CPU time than one busy thread beside it.
             Next to other tests their brokers would take minutes to start, so they run afterwards, alone. -->
        <executions>
          <execution>
            <id>processes</id>
            <configuration><excludedGroups>${excludedGroups},docker</excludedGroups></configuration>
          </execution>
          <execution>
            <id>in-containers</id>
            <goals><goal>integration-test</goal></goals>
            <configuration><groups>docker &amp; (${process.tags})</groups><forkCount>1</forkCount></configuration>
          </execution>
        </executions>
      </plugin>
      <!-- The libraries of the application in ShadedSdkTest, which must stay off the class path of the tests. -->
      <plugin>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <?m2e ignore?>
            <id>application-libraries</id><phase>generate-test-resources</phase><goals><goal>copy</goal></goals>
            <configuration>
              <outputDirectory>${project.build.directory}/application-libraries</outputDirectory>
              <artifactItems>
                <artifactItem><groupId>io.netty</groupId><artifactId>netty-common</artifactId><version>${application.netty.version}</version></artifactItem>
                <artifactItem><groupId>io.netty</groupId><artifactId>netty-buffer</artifactId><version>${application.netty.version}</version></artifactItem>
                <artifactItem><groupId>io.netty</groupId><artifactId>netty-transport</artifactId><version>${application.netty.version}</version></artifactItem>
                <artifactItem><groupId>io.netty</groupId><artifactId>netty-transport-classes-epoll</artifactId><version>${application.netty.version}</version></artifactItem>
                <artifactItem><groupId>io.netty</groupId><artifactId>netty-transport-native-unix-common</artifactId><version>${application.netty.version}</version></artifactItem>
                <artifactItem><groupId>io.netty</groupId><artifactId>netty-transport-native-epoll</artifactId><version>${application.netty.version}</version><classifier>linux-x86_64</classifier></artifactItem>
                <artifactItem><groupId>io.netty</groupId><artifactId>netty-transport-native-epoll</artifactId><version>${application.netty.version}</version><classifier>linux-aarch_64</classifier></artifactItem>
                <artifactItem><groupId>com.google.protobuf</groupId><artifactId>protobuf-java</artifactId><version>${application.protobuf.version}</version></artifactItem>
                <artifactItem><groupId>io.micrometer</groupId><artifactId>micrometer-core</artifactId><version>${application.micrometer.version}</version></artifactItem>
                <artifactItem><groupId>io.micrometer</groupId><artifactId>micrometer-commons</artifactId><version>${application.micrometer.version}</version></artifactItem>
              </artifactItems>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- bin/test builds two modules at a time. Beside the simulations a broker might start too slowly, so this module waits for them. -->
    <profile>
      <id>simulations-first</id>
      <dependencies>
        <dependency>
          <groupId>io.lograft</groupId><artifactId>lograft-broker-simulation</artifactId><version>${project.version}</version><type>pom</type><scope>test</scope>
          <exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions>
        </dependency>
      </dependencies>
    </profile>
  </profiles>
</project>

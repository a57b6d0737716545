<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.lograft</groupId>
    <artifactId>lograft</artifactId>
    <version>0.9.0-SNAPSHOT</version>
  </parent>
  <artifactId>lograft-cli</artifactId>
  <name>Lograft command line</name>

  <properties>
    <library.versions.skip>false</library.versions.skip>
    <!-- The jars whose native libraries a broker loads. -->
    <native.artifacts>rocksdbjni,snappy-java,lz4-java,zstd-jni,netty-transport-native-epoll,netty-tcnative-boringssl-static,ratis-thirdparty-misc</native.artifacts>
    <!-- True leaves target/dist as an earlier build of the same sources made it. -->
    <dist.skip>false</dist.skip>
  </properties>

  <dependencies>
    <dependency><groupId>io.lograft</groupId><artifactId>lograft-commands</artifactId></dependency>
    <dependency><groupId>io.lograft</groupId><artifactId>lograft-queues</artifactId></dependency>
    <dependency><groupId>io.lograft</groupId><artifactId>lograft-schemas</artifactId></dependency>
    <dependency><groupId>io.lograft</groupId><artifactId>lograft-mirrors</artifactId></dependency>
    <dependency><groupId>io.lograft</groupId><artifactId>lograft-remote-storage</artifactId></dependency>
    <dependency><groupId>io.lograft</groupId><artifactId>lograft-table-commands</artifactId></dependency>
  </dependencies>

  <build>
    <plugins>
      <!-- target/dist/lib is what bin/lograft and the Docker image run: this module and all that it needs. It is emptied
           first, so that no jar of an earlier build stays on the class path; a process that runs from the old files
           keeps them open. -->
      <plugin>
        <artifactId>maven-clean-plugin</artifactId>
        <executions>
          <execution>
            <?m2e ignore?>
            <id>empty-dist</id><phase>prepare-package</phase><goals><goal>clean</goal></goals>
            <configuration>
              <skip>${dist.skip}</skip>
              <excludeDefaultDirectories>true</excludeDefaultDirectories>
              <filesets><fileset><directory>${project.build.directory}/dist/lib</directory></fileset></filesets>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <?m2e ignore?>
            <id>dist-dependencies</id><phase>package</phase><goals><goal>copy-dependencies</goal></goals>
            <configuration>
              <skip>${dist.skip}</skip>
              <includeScope>runtime</includeScope>
              <outputDirectory>${project.build.directory}/dist/lib</outputDirectory>
            </configuration>
          </execution>
          <!-- The native libraries for Linux with glibc. Each process would else unpack them into the temporary directory,
               which may be read-only or mounted noexec, and leave them there when it is killed. -->
          <execution>
            <?m2e ignore?>
            <id>dist-native-x86_64</id><phase>package</phase><goals><goal>unpack-dependencies</goal></goals>
            <configuration>
              <skip>${dist.skip}</skip>
              <includeScope>runtime</includeScope>
              <includeArtifactIds>${native.artifacts}</includeArtifactIds>
              <includes>*-linux64.so,**/linux/amd64/*.so,**/Linux/x86_64/*.so,META-INF/native/*_x86_64.so</includes>
              <fileMappers><fileMapper implementation="org.codehaus.plexus.components.io.filemappers.FlattenFileMapper"/></fileMappers>
              <overWriteReleases>true</overWriteReleases>
              <outputDirectory>${project.build.directory}/dist/lib/native/x86_64</outputDirectory>
            </configuration>
          </execution>
          <execution>
            <?m2e ignore?>
            <id>dist-native-aarch64</id><phase>package</phase><goals><goal>unpack-dependencies</goal></goals>
            <configuration>
              <skip>${dist.skip}</skip>
              <includeScope>runtime</includeScope>
              <includeArtifactIds>${native.artifacts}</includeArtifactIds>
              <includes>*-linux-aarch64.so,**/linux/aarch64/*.so,**/Linux/aarch64/*.so,META-INF/native/*_aarch_64.so</includes>
              <fileMappers><fileMapper implementation="org.codehaus.plexus.components.io.filemappers.FlattenFileMapper"/></fileMappers>
              <overWriteReleases>true</overWriteReleases>
              <outputDirectory>${project.build.directory}/dist/lib/native/aarch64</outputDirectory>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-resources-plugin</artifactId>
        <executions>
          <execution>
            <?m2e ignore?>
            <id>dist-own-jar</id><phase>package</phase><goals><goal>copy-resources</goal></goals>
            <configuration>
              <skip>${dist.skip}</skip>
              <outputDirectory>${project.build.directory}/dist/lib</outputDirectory>
              <resources>
                <resource>
                  <directory>${project.build.directory}</directory>
                  <includes><include>${project.build.finalName}.jar</include></includes>
                </resource>
              </resources>
            </configuration>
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
        <dependency><groupId>io.lograft</groupId><artifactId>lograft-client</artifactId><type>test-jar</type><scope>test</scope></dependency>
        <dependency><groupId>io.lograft</groupId><artifactId>lograft-broker-foundation</artifactId><type>test-jar</type><scope>test</scope></dependency>
        <dependency><groupId>io.lograft</groupId><artifactId>lograft-broker-log</artifactId><type>test-jar</type><scope>test</scope></dependency>
        <dependency><groupId>io.lograft</groupId><artifactId>lograft-broker-inspection</artifactId><type>test-jar</type><scope>test</scope></dependency>
        <dependency><groupId>io.lograft</groupId><artifactId>lograft-commands</artifactId><type>test-jar</type><scope>test</scope></dependency>
        <dependency><groupId>io.lograft</groupId><artifactId>lograft-broker-controller</artifactId><type>test-jar</type><scope>test</scope></dependency>
        <dependency><groupId>io.lograft</groupId><artifactId>lograft-broker-replication</artifactId><type>test-jar</type><scope>test</scope></dependency>
        <dependency><groupId>io.lograft</groupId><artifactId>lograft-broker-protocols</artifactId><type>test-jar</type><scope>test</scope></dependency>
        <dependency><groupId>io.lograft</groupId><artifactId>lograft-queues</artifactId><type>test-jar</type><scope>test</scope></dependency>
      </dependencies>
    </profile>
  </profiles>
</project>

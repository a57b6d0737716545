<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.lograft</groupId>
    <artifactId>lograft</artifactId>
    <version>0.9.0-SNAPSHOT</version>
  </parent>
  <artifactId>lograft-proto</artifactId>
  <name>Lograft wire contract, model and record format</name>
  <dependencies>
    <dependency><groupId>com.google.protobuf</groupId><artifactId>protobuf-java</artifactId></dependency>
    <dependency><groupId>io.grpc</groupId><artifactId>grpc-protobuf</artifactId></dependency>
    <dependency><groupId>io.grpc</groupId><artifactId>grpc-stub</artifactId></dependency>
    <dependency><groupId>com.github.luben</groupId><artifactId>zstd-jni</artifactId></dependency>
    <dependency><groupId>at.yawk.lz4</groupId><artifactId>lz4-java</artifactId></dependency>
    <dependency><groupId>org.xerial.snappy</groupId><artifactId>snappy-java</artifactId></dependency>
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-clients</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId><scope>test</scope></dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin>
        <groupId>io.github.ascopes</groupId>
        <artifactId>protobuf-maven-plugin</artifactId>
        <version>5.1.14</version>
        <configuration>
          <protoc>${protobuf.version}</protoc>
          <plugins>
            <plugin kind="binary-maven">
              <groupId>io.grpc</groupId><artifactId>protoc-gen-grpc-java</artifactId><version>${grpc.version}</version>
              <options>@generated=omit</options>
            </plugin>
          </plugins>
        </configuration>
        <executions>
          <execution><goals><goal>generate</goal></goals></execution>
        </executions>
      </plugin>
      <!-- Eclipse's compiler needs about a third of javac's time for the generated classes. The hand-written classes get
           javac and its checks, and a change to them does not compile the generated ones again. -->
      <plugin>
        <artifactId>maven-compiler-plugin</artifactId>
        <dependencies>
          <dependency><groupId>org.codehaus.plexus</groupId><artifactId>plexus-compiler-eclipse</artifactId><version>${ecj.adapter.version}</version></dependency>
          <!-- The plugin's own is too old for the adapter. -->
          <dependency><groupId>org.codehaus.plexus</groupId><artifactId>plexus-compiler-api</artifactId><version>${ecj.adapter.version}</version></dependency>
          <dependency><groupId>org.eclipse.jdt</groupId><artifactId>ecj</artifactId><version>${ecj.version}</version></dependency>
        </dependencies>
        <executions>
          <execution><id>default-compile</id><phase>none</phase></execution>
          <execution>
            <id>compile-generated</id><goals><goal>compile</goal></goals>
            <configuration>
              <compilerId>eclipse</compilerId>
              <compileSourceRoots><root>${project.build.directory}/generated-sources/protobuf</root></compileSourceRoots>
              <!-- With "release", this compiler searches the JDK for every qualified name, which triples its time.
                   The generators use only the library of Java 8. -->
              <release combine.self="override"/>
              <source>${maven.compiler.release}</source>
              <target>${maven.compiler.release}</target>
              <debuglevel>lines,vars,source</debuglevel>
              <proc>none</proc>
              <showWarnings>false</showWarnings>
              <compilerArgs combine.self="override"/>
            </configuration>
          </execution>
          <execution>
            <id>compile-hand-written</id><goals><goal>compile</goal></goals>
            <configuration><compileSourceRoots><root>${project.build.sourceDirectory}</root></compileSourceRoots></configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <executions>
          <execution>
            <id>for-other-tests</id><goals><goal>test-jar</goal></goals>
            <configuration>
              <includes><include>io/lograft/testing/**</include></includes>
              <excludes><exclude>**/*Test.class</exclude><exclude>**/*Test$*.class</exclude></excludes>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- Eclipse and VS Code compile all sources themselves, and take the language level from the default execution. -->
    <profile>
      <id>m2e</id>
      <activation><property><name>m2e.version</name></property></activation>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-compiler-plugin</artifactId>
            <executions>
              <execution><id>default-compile</id><phase>compile</phase></execution>
              <execution><id>compile-generated</id><phase>none</phase></execution>
              <execution><id>compile-hand-written</id><phase>none</phase></execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>

<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.lograft</groupId>
    <artifactId>lograft</artifactId>
    <version>0.3.0-SNAPSHOT</version>
  </parent>
  <artifactId>lograft-broker-node</artifactId>
  <name>Lograft broker</name>

  <properties>
    <!-- The jars whose native libraries a broker loads. -->
    <native.artifacts>rocksdbjni,snappy-java,lz4-java,zstd-jni,netty-transport-native-epoll,netty-tcnative-boringssl-static,ratis-thirdparty-misc</native.artifacts>
    <!-- While the tests of sessions and voters wait, the simulations have the cores. -->
    <test.forks>3</test.forks>
    <!-- Simulations run long enough for the optimising compiler. -->
    <test.compiler.flags>-XX:FreqInlineSize=70 -XX:MaxInlineLevel=6 -XX:InlineSmallCode=1000</test.compiler.flags>
  </properties>

  <dependencies>
    <dependency><groupId>io.lograft</groupId><artifactId>lograft-proto</artifactId></dependency>
    <dependency><groupId>io.lograft</groupId><artifactId>lograft-client</artifactId></dependency>
    <dependency><groupId>io.lograft</groupId><artifactId>lograft-raft-metadata</artifactId></dependency>
    <dependency><groupId>io.grpc</groupId><artifactId>grpc-services</artifactId></dependency>
    <dependency><groupId>io.micrometer</groupId><artifactId>micrometer-registry-prometheus</artifactId></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId></dependency>
    <dependency><groupId>com.google.re2j</groupId><artifactId>re2j</artifactId></dependency>
    <dependency><groupId>com.nimbusds</groupId><artifactId>nimbus-jose-jwt</artifactId></dependency>
    <dependency><groupId>org.bouncycastle</groupId><artifactId>bcpkix-jdk18on</artifactId><scope>runtime</scope></dependency>
    <!-- TLS without copies to the heap; where it does not load, the JDK's is used. -->
    <dependency><groupId>io.netty</groupId><artifactId>netty-tcnative-boringssl-static</artifactId><version>${tcnative.version}</version><scope>runtime</scope></dependency>
    <!-- The messages of Kafka's protocol. -->
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-clients</artifactId></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <executions>
          <execution>
            <id>for-other-tests</id><goals><goal>test-jar</goal></goals>
            <configuration><includes><include>io/lograft/broker/log/LogVerifier*</include></includes></configuration>
          </execution>
        </executions>
      </plugin>
      <!-- target/dist/lib is what bin/lograft and the Docker image run: this module and all that it needs. It is emptied
           first, so that no jar of an earlier build stays on the class path; a process that runs from the old files
           keeps them open. -->
      <plugin>
        <artifactId>maven-clean-plugin</artifactId>
        <executions>
          <execution>
            <id>empty-dist</id><phase>prepare-package</phase><goals><goal>clean</goal></goals>
            <configuration>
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
            <id>dist-dependencies</id><phase>package</phase><goals><goal>copy-dependencies</goal></goals>
            <configuration>
              <includeScope>runtime</includeScope>
              <outputDirectory>${project.build.directory}/dist/lib</outputDirectory>
            </configuration>
          </execution>
          <!-- The native libraries for Linux with glibc. Each process would else unpack them into the temporary directory,
               which may be read-only or mounted noexec, and leave them there when it is killed. -->
          <execution>
            <id>dist-native-x86_64</id><phase>package</phase><goals><goal>unpack-dependencies</goal></goals>
            <configuration>
              <includeScope>runtime</includeScope>
              <includeArtifactIds>${native.artifacts}</includeArtifactIds>
              <includes>*-linux64.so,**/linux/amd64/*.so,**/Linux/x86_64/*.so,META-INF/native/*_x86_64.so</includes>
              <fileMappers><fileMapper implementation="org.codehaus.plexus.components.io.filemappers.FlattenFileMapper"/></fileMappers>
              <overWriteReleases>true</overWriteReleases>
              <outputDirectory>${project.build.directory}/dist/lib/native/x86_64</outputDirectory>
            </configuration>
          </execution>
          <execution>
            <id>dist-native-aarch64</id><phase>package</phase><goals><goal>unpack-dependencies</goal></goals>
            <configuration>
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
            <id>dist-broker</id><phase>package</phase><goals><goal>copy-resources</goal></goals>
            <configuration>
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
        <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka_2.13</artifactId><scope>test</scope></dependency>
        <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-tools</artifactId><scope>test</scope></dependency>
        <dependency><groupId>io.lograft</groupId><artifactId>lograft-proto</artifactId><type>test-jar</type><scope>test</scope></dependency>
      </dependencies>
    </profile>
    <!-- broker-node/fuzz/run: the tests themselves run the corpus without the fuzzer, whose agent changes classes. -->
    <profile>
      <id>fuzz</id>
      <dependencies>
        <dependency><groupId>com.code-intelligence</groupId><artifactId>jazzer</artifactId><version>${jazzer.version}</version><scope>test</scope></dependency>
      </dependencies>
    </profile>
  </profiles>

</project>

<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.lograft</groupId>
    <artifactId>lograft</artifactId>
    <version>0.9.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>lograft-sdk</artifactId>
  <name>Lograft Java SDK with its libraries relocated</name>
  <description>The API of lograft-client in a jar that runs beside any version of gRPC, Netty, protobuf and Guava.</description>

  <dependencies>
    <!-- Goes into the jar. Optional, so that applications get neither it nor its libraries. -->
    <dependency><groupId>io.lograft</groupId><artifactId>lograft-client</artifactId><optional>true</optional></dependency>
    <!-- Shared with the application. -->
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <dependency><groupId>io.micrometer</groupId><artifactId>micrometer-core</artifactId><version>${micrometer.version}</version><optional>true</optional></dependency>
    <dependency><groupId>io.opentelemetry</groupId><artifactId>opentelemetry-api</artifactId><version>${opentelemetry.version}</version><optional>true</optional></dependency>
    <!-- The codecs cannot be relocated: their native libraries are bound to the names of their classes. -->
    <dependency><groupId>com.github.luben</groupId><artifactId>zstd-jni</artifactId></dependency>
    <dependency><groupId>at.yawk.lz4</groupId><artifactId>lz4-java</artifactId></dependency>
    <dependency><groupId>org.xerial.snappy</groupId><artifactId>snappy-java</artifactId></dependency>
  </dependencies>

  <build>
    <!-- Without the version, for ShadedSdkTest. -->
    <finalName>lograft-sdk</finalName>
    <plugins>
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <!-- Otherwise the shaded jar of the build before would be the input of this one. -->
          <forceCreation>true</forceCreation>
          <archive><manifestEntries><Automatic-Module-Name>io.lograft.sdk</Automatic-Module-Name></manifestEntries></archive>
        </configuration>
      </plugin>
      <plugin>
        <artifactId>maven-shade-plugin</artifactId>
        <configuration><createDependencyReducedPom>false</createDependencyReducedPom></configuration>
        <executions>
          <execution>
            <id>relocate</id><goals><goal>shade</goal></goals>
            <configuration>
              <artifactSet>
                <includes>
                  <include>io.lograft:*</include>
                  <include>io.grpc:*</include>
                  <include>io.netty:*</include>
                  <include>io.perfmark:*</include>
                  <include>com.google.api.grpc:*</include>
                  <include>com.google.code.gson:*</include>
                  <include>com.google.guava:*</include>
                  <include>com.google.protobuf:*</include>
                </includes>
              </artifactSet>
              <filters>
                <filter>
                  <artifact>*:*</artifact>
                  <excludes>
                    <exclude>io/lograft/client/serde/Serdes.class</exclude>
                    <!-- These describe the libraries under their own names, and would hide the application's. -->
                    <exclude>**/*.proto</exclude>
                    <exclude>META-INF/LICENSE</exclude>
                    <exclude>META-INF/io.netty.versions.properties</exclude>
                    <exclude>META-INF/native-image/**</exclude>
                    <exclude>META-INF/proguard/**</exclude>
                    <exclude>META-INF/services/reactor.*</exclude>
                    <exclude>META-INF/versions/**</exclude>
                  </excludes>
                </filter>
                <filter>
                  <artifact>com.google.api.grpc:proto-google-common-protos</artifact>
                  <includes><include>com/google/rpc/*</include></includes>
                </filter>
              </filters>
              <relocations>
                <relocation><pattern>com.google.</pattern><shadedPattern>io.lograft.shaded.com.google.</shadedPattern></relocation>
                <relocation><pattern>io.grpc.</pattern><shadedPattern>io.lograft.shaded.io.grpc.</shadedPattern></relocation>
                <relocation><pattern>io.netty.</pattern><shadedPattern>io.lograft.shaded.io.netty.</shadedPattern></relocation>
                <relocation><pattern>io.perfmark.</pattern><shadedPattern>io.lograft.shaded.io.perfmark.</shadedPattern></relocation>
                <!-- Netty derives the name of its native library from the package that it finds itself in. -->
                <relocation><pattern>META-INF/native/libnetty</pattern><shadedPattern>META-INF/native/libio_lograft_shaded_netty</shadedPattern></relocation>
                <!-- Generated types get a prefix (WireNewTopic), so that an IDE finds one NewTopic to import. -->
                <relocation><pattern>io.lograft.proto.v1.</pattern><shadedPattern>io.lograft.shaded.proto.Wire</shadedPattern></relocation>
              </relocations>
              <transformers>
                <transformer implementation="org.apache.maven.plugins.shade.resource.ServicesResourceTransformer"/>
                <transformer implementation="org.apache.maven.plugins.shade.resource.ManifestResourceTransformer"/>
                <transformer implementation="org.apache.maven.plugins.shade.resource.IncludeResourceTransformer">
                  <resource>META-INF/LICENSE</resource><file>${project.basedir}/../../LICENSE</file>
                </transformer>
              </transformers>
            </configuration>
          </execution>
          <!-- Serdes.protobuf takes the application's messages, so this class is added as it was compiled. -->
          <execution>
            <id>add-serdes</id><goals><goal>shade</goal></goals>
            <configuration>
              <artifactSet><includes><include>io.lograft:lograft-client</include></includes></artifactSet>
              <filters>
                <filter>
                  <artifact>io.lograft:lograft-client</artifact>
                  <includes><include>io/lograft/client/serde/Serdes.class</include></includes>
                </filter>
              </filters>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- The module has no sources of its own: they are those of client and proto. -->
    <profile>
      <id>documented</id>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-resources-plugin</artifactId>
            <executions>
              <execution>
                <id>gather-sources</id><phase>prepare-package</phase><goals><goal>copy-resources</goal></goals>
                <configuration>
                  <outputDirectory>${project.build.directory}/sources</outputDirectory>
                  <resources>
                    <resource><directory>../../proto/src/main/java</directory></resource>
                    <resource><directory>../src/main/java</directory></resource>
                  </resources>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <artifactId>maven-source-plugin</artifactId>
            <configuration><skipSource>true</skipSource></configuration>
          </plugin>
          <plugin>
            <artifactId>maven-jar-plugin</artifactId>
            <executions>
              <execution>
                <id>sources</id><goals><goal>jar</goal></goals>
                <configuration><classifier>sources</classifier><classesDirectory>${project.build.directory}/sources</classesDirectory></configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <artifactId>maven-javadoc-plugin</artifactId>
            <configuration><sourcepath>${project.build.directory}/sources</sourcepath><legacyMode>true</legacyMode></configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>

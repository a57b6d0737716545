<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <groupId>io.lograft</groupId>
  <artifactId>lograft</artifactId>
  <version>0.9.0-SNAPSHOT</version>
  <packaging>pom</packaging>
  <name>Lograft</name>
  <description>A distributed, replicated commit log without an outside coordinator.</description>
  <licenses>
    <license><name>Apache-2.0</name></license>
  </licenses>

  <modules>
    <module>proto</module>
    <module>raft-metadata</module>
    <module>client</module>
    <module>client/shaded</module>
    <module>client/testcontainers</module>
    <module>broker-node</module>
    <module>commands</module>
    <module>options</module>
    <module>cli</module>
    <module>options/tables/worker</module>
    <module>bench</module>
    <module>it-tests/s3proxy</module>
    <module>it-tests</module>
    <module>it-tests/kafka-suite</module>
  </modules>

  <properties>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <project.build.outputTimestamp>2026-01-01T00:00:00Z</project.build.outputTimestamp>
    <maven.compiler.release>25</maven.compiler.release>
    <checks.dir>${maven.multiModuleProjectDirectory}/config/checks</checks.dir>

    <!-- Everything that we depend on is pinned here and nowhere else. -->
    <grpc.version>1.86.0</grpc.version>
    <protobuf.version>4.37.1</protobuf.version>
    <!-- Eclipse's compiler, for the generated classes, and its adapter. -->
    <ecj.version>3.47.0</ecj.version>
    <ecj.adapter.version>2.17.1</ecj.adapter.version>
    <!-- The jar ratis-metrics-default is not published for 3.3.1. -->
    <ratis.version>3.3.0</ratis.version>
    <rocksdb.version>11.14.0</rocksdb.version>
    <pcollections.version>6.0.0</pcollections.version>
    <micrometer.version>1.18.1</micrometer.version>
    <aws.version>2.61.10</aws.version>
    <azure.blob.version>12.37.3</azure.blob.version>
    <!-- Sends the requests of the AWS SDK, and those to Azure. -->
    <httpclient.version>5.7</httpclient.version>
    <httpcore.version>5.5.1</httpcore.version>
    <avro.version>1.12.2</avro.version>
    <!-- Avro's. Testcontainers and Kafka bring older parts, with which this databind does not load. -->
    <jackson.version>2.23.1</jackson.version>
    <jackson.annotations.version>2.23</jackson.annotations.version>
    <!-- For the worker of "table run" alone. Iceberg brings Parquet, which does not load without a few jars of Hadoop. -->
    <iceberg.version>1.12.0</iceberg.version>
    <parquet.version>1.17.1</parquet.version>
    <hadoop.version>3.5.0</hadoop.version>
    <hadoop.guava.version>1.6.0</hadoop.guava.version>
    <woodstox.version>7.4.0</woodstox.version>
    <commons-collections.version>4.6.0</commons-collections.version>
    <!-- The newest for Jackson 2, which Avro and Iceberg need. -->
    <json-schema-validator.version>2.0.8</json-schema-validator.version>
    <!-- Only for gRPC and protobuf-java-util, which bring it. Our code uses Jackson. -->
    <gson.version>2.15.0</gson.version>
    <!-- The files of "apply". Its nodes keep their line and their text, so "no" and "1.10" stay what was typed. -->
    <snakeyaml.version>3.2</snakeyaml.version>
    <!-- Optional in the SDK: only LograftTracing loads it. -->
    <opentelemetry.version>1.69.1</opentelemetry.version>
    <picocli.version>4.7.7</picocli.version>
    <progressbar.version>0.10.2</progressbar.version>
    <hdrhistogram.version>2.2.2</hdrhistogram.version>
    <!-- Its BOM also sets the codecs that gRPC brings, and the tcnative that this Netty is built with. -->
    <netty.version>4.2.22.Final</netty.version>
    <zstd.version>1.6.0-3</zstd.version>
    <lz4.version>1.17.1</lz4.version>
    <snappy.version>1.1.10.13</snappy.version>
    <slf4j.version>2.0.20</slf4j.version>
    <logback.version>1.6.10</logback.version>
    <!-- Topic patterns come from clients: RE2 takes linear time, which java.util.regex does not. -->
    <re2j.version>1.9</re2j.version>
    <nimbus.version>10.11.2</nimbus.version>
    <bouncycastle.version>1.87</bouncycastle.version>
    <errorprone.version>2.54.0</errorprone.version>
    <palantir.version>2.103.0</palantir.version>
    <checkstyle.version>14.6.0</checkstyle.version>
    <surefire.version>3.7.0</surefire.version>
    <junit.version>6.1.3</junit.version>
    <assertj.version>3.27.7</assertj.version>
    <archunit.version>1.5.1</archunit.version>
    <testcontainers.version>2.0.5</testcontainers.version>
    <s3proxy.version>4.4.0</s3proxy.version>
    <!-- Coverage-guided fuzzing; in the profile "fuzz" of the broker only. -->
    <jazzer.version>0.30.0</jazzer.version>
    <kafka.version>4.4.0</kafka.version>
    <!-- The integration tests of Kafka's clients are not published for 4.4. -->
    <kafka.client.tests.version>4.3.1</kafka.client.tests.version>
    <!-- Kafka's own tests use these two, ours do not. -->
    <mockito.version>5.25.0</mockito.version>
    <log4j.version>2.26.1</log4j.version>
    <!-- What the SDK is tested beside: Netty and Micrometer as Spring Boot 3.4 manages them, and protobuf 3. -->
    <application.netty.version>4.1.118.Final</application.netty.version>
    <application.micrometer.version>1.14.4</application.micrometer.version>
    <application.protobuf.version>3.25.5</application.protobuf.version>
    <!-- The JUnit tags of the tests that take an hour or need a prepared machine. "bin/test PART" prepares it, and runs them. -->
    <tests.demanding>docker,soak,root,chromium,prometheus,kubernetes,kerberos,seaweedfs,serializers,pyiceberg,spark,postgresql,mariadb,locales,azurite,keycloak,opentelemetry</tests.demanding>
    <!-- The quick run. Surefire runs the unit tests, and Failsafe those in it-tests that have one of these tags. -->
    <process.tags>quick</process.tags>
    <excludedGroups>slow,long,lint,${tests.demanding}</excludedGroups>
    <!-- In the quick run, a seeded test has one seed. -->
    <tests.quick>true</tests.quick>
    <!-- -DskipTests skips all tests, -DskipUnitTests those of Surefire, and -DskipITs those of Failsafe. -->
    <skipTests>false</skipTests>
    <skipUnitTests>${skipTests}</skipUnitTests>
    <skipITs>${skipTests}</skipITs>
    <!-- A build of the product alone does not check the format. -->
    <maven.test.skip>false</maven.test.skip>
    <spotless.check.skip>${maven.test.skip}</spotless.check.skip>
    <!-- A class that is named with -Dtest or -Dit.test is in only one of the modules. -->
    <surefire.failIfNoSpecifiedTests>false</surefire.failIfNoSpecifiedTests>
    <failsafe.failIfNoSpecifiedTests>false</failsafe.failIfNoSpecifiedTests>
    <!-- Test classes run side by side in so many processes: most of them wait for brokers more than they compute. -->
    <forkCount>2</forkCount>
    <argLine>${test.jvm.flags} ${test.compiler.flags} ${test.extra.flags} -Dtests.quick=${tests.quick}</argLine>
    <!-- Extra JVM flags of the test processes; a module may add to them. -->
    <test.jvm.flags>-Xmx1g -XX:+UseSerialGC --enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow -XX:+EnableDynamicAgentLoading</test.jvm.flags>
    <!-- Most tests end before the optimising compiler has paid for its CPU time. The code cache is small without it,
         and its default threshold would pause a test's voters for full collections. -->
    <test.compiler.flags>-XX:TieredStopAtLevel=1 -XX:SweeperThreshold=80</test.compiler.flags>
    <!-- JVM flags for one run. -->
    <test.extra.flags/>
    <!-- The modules whose libraries are shipped set this to false. -->
    <library.versions.skip>true</library.versions.skip>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency><groupId>io.netty</groupId><artifactId>netty-bom</artifactId><version>${netty.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>io.grpc</groupId><artifactId>grpc-bom</artifactId><version>${grpc.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>com.google.protobuf</groupId><artifactId>protobuf-bom</artifactId><version>${protobuf.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>org.junit</groupId><artifactId>junit-bom</artifactId><version>${junit.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>io.lograft</groupId><artifactId>lograft-proto</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.lograft</groupId><artifactId>lograft-proto</artifactId><version>${project.version}</version><type>test-jar</type></dependency>
      <dependency><groupId>io.lograft</groupId><artifactId>lograft-client</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.lograft</groupId><artifactId>lograft-client</artifactId><version>${project.version}</version><type>test-jar</type></dependency>
      <dependency><groupId>io.lograft</groupId><artifactId>lograft-testcontainers</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.lograft</groupId><artifactId>lograft-raft-metadata</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.lograft</groupId><artifactId>lograft-broker-foundation</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.lograft</groupId><artifactId>lograft-broker-foundation</artifactId><version>${project.version}</version><type>test-jar</type></dependency>
      <dependency><groupId>io.lograft</groupId><artifactId>lograft-broker-log</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.lograft</groupId><artifactId>lograft-broker-log</artifactId><version>${project.version}</version><type>test-jar</type></dependency>
      <dependency><groupId>io.lograft</groupId><artifactId>lograft-broker-controller</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.lograft</groupId><artifactId>lograft-broker-controller</artifactId><version>${project.version}</version><type>test-jar</type></dependency>
      <dependency><groupId>io.lograft</groupId><artifactId>lograft-broker-replication</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.lograft</groupId><artifactId>lograft-broker-replication</artifactId><version>${project.version}</version><type>test-jar</type></dependency>
      <dependency><groupId>io.lograft</groupId><artifactId>lograft-broker-coordinators</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.lograft</groupId><artifactId>lograft-broker-coordinators</artifactId><version>${project.version}</version><type>test-jar</type></dependency>
      <dependency><groupId>io.lograft</groupId><artifactId>lograft-broker-protocols</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.lograft</groupId><artifactId>lograft-broker-protocols</artifactId><version>${project.version}</version><type>test-jar</type></dependency>
      <dependency><groupId>io.lograft</groupId><artifactId>lograft-broker-inspection</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.lograft</groupId><artifactId>lograft-broker-inspection</artifactId><version>${project.version}</version><type>test-jar</type></dependency>
      <dependency><groupId>io.lograft</groupId><artifactId>lograft-broker-node</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.lograft</groupId><artifactId>lograft-broker-node</artifactId><version>${project.version}</version><type>test-jar</type></dependency>
      <dependency><groupId>io.lograft</groupId><artifactId>lograft-commands</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.lograft</groupId><artifactId>lograft-commands</artifactId><version>${project.version}</version><type>test-jar</type></dependency>
      <dependency><groupId>io.lograft</groupId><artifactId>lograft-queues</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.lograft</groupId><artifactId>lograft-queues</artifactId><version>${project.version}</version><type>test-jar</type></dependency>
      <dependency><groupId>io.lograft</groupId><artifactId>lograft-schemas</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.lograft</groupId><artifactId>lograft-mirrors</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.lograft</groupId><artifactId>lograft-mirrors</artifactId><version>${project.version}</version><type>test-jar</type></dependency>
      <dependency><groupId>io.lograft</groupId><artifactId>lograft-remote-storage</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.lograft</groupId><artifactId>lograft-remote-storage</artifactId><version>${project.version}</version><type>test-jar</type></dependency>
      <dependency><groupId>io.lograft</groupId><artifactId>lograft-table-commands</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.lograft</groupId><artifactId>lograft-cli</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.lograft</groupId><artifactId>lograft-it-tests</artifactId><version>${project.version}</version><type>test-jar</type></dependency>
      <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-server</artifactId><version>${ratis.version}</version></dependency>
      <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-grpc</artifactId><version>${ratis.version}</version></dependency>
      <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-client</artifactId><version>${ratis.version}</version></dependency>
      <dependency><groupId>org.apache.ratis</groupId><artifactId>ratis-metrics-default</artifactId><version>${ratis.version}</version></dependency>
      <dependency><groupId>org.rocksdb</groupId><artifactId>rocksdbjni</artifactId><version>${rocksdb.version}</version></dependency>
      <dependency><groupId>org.pcollections</groupId><artifactId>pcollections</artifactId><version>${pcollections.version}</version></dependency>
      <dependency><groupId>io.micrometer</groupId><artifactId>micrometer-registry-prometheus</artifactId><version>${micrometer.version}</version></dependency>
      <dependency><groupId>com.google.code.gson</groupId><artifactId>gson</artifactId><version>${gson.version}</version></dependency>
      <!-- Several libraries bring these three in different versions. -->
      <dependency><groupId>com.google.guava</groupId><artifactId>guava</artifactId><version>33.7.2-jre</version></dependency>
      <dependency><groupId>com.google.errorprone</groupId><artifactId>error_prone_annotations</artifactId><version>${errorprone.version}</version></dependency>
      <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId><version>1.0.1</version></dependency>
      <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-core</artifactId><version>${jackson.version}</version></dependency>
      <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-databind</artifactId><version>${jackson.version}</version></dependency>
      <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-annotations</artifactId><version>${jackson.annotations.version}</version></dependency>
      <dependency><groupId>com.fasterxml.jackson.datatype</groupId><artifactId>jackson-datatype-jsr310</artifactId><version>${jackson.version}</version></dependency>
      <!-- Schemas and documents are JSON, never YAML. Formats such as date-time are not asserted. -->
      <dependency>
        <groupId>com.networknt</groupId><artifactId>json-schema-validator</artifactId><version>${json-schema-validator.version}</version>
        <exclusions>
          <exclusion><groupId>com.fasterxml.jackson.dataformat</groupId><artifactId>jackson-dataformat-yaml</artifactId></exclusion>
          <exclusion><groupId>com.ethlo.time</groupId><artifactId>itu</artifactId></exclusion>
        </exclusions>
      </dependency>
      <!-- Avro's container files are not used. -->
      <dependency>
        <groupId>org.apache.avro</groupId><artifactId>avro</artifactId><version>${avro.version}</version>
        <exclusions><exclusion><groupId>org.apache.commons</groupId><artifactId>commons-compress</artifactId></exclusion></exclusions>
      </dependency>
      <!-- The calls to S3 block, so the SDK's client on Netty is left out. -->
      <dependency>
        <groupId>software.amazon.awssdk</groupId><artifactId>s3</artifactId><version>${aws.version}</version>
        <exclusions><exclusion><groupId>software.amazon.awssdk</groupId><artifactId>netty-nio-client</artifactId></exclusion></exclusions>
      </dependency>
      <dependency>
        <groupId>software.amazon.awssdk</groupId><artifactId>sts</artifactId><version>${aws.version}</version>
        <exclusions><exclusion><groupId>software.amazon.awssdk</groupId><artifactId>netty-nio-client</artifactId></exclusion></exclusions>
      </dependency>
      <dependency><groupId>software.amazon.awssdk</groupId><artifactId>apache5-client</artifactId><version>${aws.version}</version></dependency>
      <dependency><groupId>org.apache.httpcomponents.client5</groupId><artifactId>httpclient5</artifactId><version>${httpclient.version}</version></dependency>
      <dependency><groupId>org.apache.httpcomponents.core5</groupId><artifactId>httpcore5</artifactId><version>${httpcore.version}</version></dependency>
      <!-- Its HTTP client would bring another version of Netty. -->
      <dependency>
        <groupId>com.azure</groupId><artifactId>azure-storage-blob</artifactId><version>${azure.blob.version}</version>
        <exclusions><exclusion><groupId>com.azure</groupId><artifactId>azure-core-http-netty</artifactId></exclusion></exclusions>
      </dependency>
      <dependency><groupId>org.snakeyaml</groupId><artifactId>snakeyaml-engine</artifactId><version>${snakeyaml.version}</version></dependency>
      <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId><version>${picocli.version}</version></dependency>
      <dependency><groupId>me.tongfei</groupId><artifactId>progressbar</artifactId><version>${progressbar.version}</version></dependency>
      <dependency><groupId>org.hdrhistogram</groupId><artifactId>HdrHistogram</artifactId><version>${hdrhistogram.version}</version></dependency>
      <dependency><groupId>com.github.luben</groupId><artifactId>zstd-jni</artifactId><version>${zstd.version}</version></dependency>
      <dependency><groupId>at.yawk.lz4</groupId><artifactId>lz4-java</artifactId><version>${lz4.version}</version></dependency>
      <dependency><groupId>org.xerial.snappy</groupId><artifactId>snappy-java</artifactId><version>${snappy.version}</version></dependency>
      <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId><version>${slf4j.version}</version></dependency>
      <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><version>${logback.version}</version></dependency>
      <dependency><groupId>com.google.re2j</groupId><artifactId>re2j</artifactId><version>${re2j.version}</version></dependency>
      <dependency><groupId>com.nimbusds</groupId><artifactId>nimbus-jose-jwt</artifactId><version>${nimbus.version}</version></dependency>
      <dependency><groupId>org.bouncycastle</groupId><artifactId>bcpkix-jdk18on</artifactId><version>${bouncycastle.version}</version></dependency>
      <dependency><groupId>org.assertj</groupId><artifactId>assertj-core</artifactId><version>${assertj.version}</version></dependency>
      <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit-junit6</artifactId><version>${archunit.version}</version></dependency>
      <dependency><groupId>org.testcontainers</groupId><artifactId>testcontainers</artifactId><version>${testcontainers.version}</version></dependency>
      <dependency><groupId>org.testcontainers</groupId><artifactId>testcontainers-junit-jupiter</artifactId><version>${testcontainers.version}</version></dependency>
      <dependency><groupId>org.testcontainers</groupId><artifactId>testcontainers-kafka</artifactId><version>${testcontainers.version}</version></dependency>
      <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-clients</artifactId><version>${kafka.version}</version></dependency>
      <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka_2.13</artifactId><version>${kafka.version}</version></dependency>
      <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-tools</artifactId><version>${kafka.version}</version></dependency>
      <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-tools</artifactId><version>${kafka.version}</version><classifier>test</classifier></dependency>
      <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka_2.13</artifactId><version>${kafka.client.tests.version}</version><classifier>test</classifier></dependency>
      <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-clients</artifactId><version>${kafka.version}</version><classifier>test</classifier></dependency>
      <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-clients</artifactId><version>${kafka.version}</version><classifier>test-fixtures</classifier></dependency>
      <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-clients-integration-tests</artifactId><version>${kafka.client.tests.version}</version><classifier>test</classifier></dependency>
      <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-server-common</artifactId><version>${kafka.version}</version><classifier>test</classifier></dependency>
      <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-server-common</artifactId><version>${kafka.version}</version><classifier>test-fixtures</classifier></dependency>
      <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-storage</artifactId><version>${kafka.version}</version><classifier>test</classifier></dependency>
      <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-test-common-runtime</artifactId><version>${kafka.version}</version></dependency>
      <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-streams</artifactId><version>${kafka.version}</version></dependency>
      <dependency><groupId>org.mockito</groupId><artifactId>mockito-core</artifactId><version>${mockito.version}</version></dependency>
      <dependency><groupId>org.apache.logging.log4j</groupId><artifactId>log4j-slf4j2-impl</artifactId><version>${log4j.version}</version></dependency>
    </dependencies>
  </dependencyManagement>

  <!-- Every module tests with the same three libraries. -->
  <dependencies>
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.assertj</groupId><artifactId>assertj-core</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit-junit6</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <pluginManagement>
      <plugins>
        <plugin><artifactId>maven-clean-plugin</artifactId><version>3.5.0</version></plugin>
        <plugin><artifactId>maven-resources-plugin</artifactId><version>3.5.0</version></plugin>
        <plugin><artifactId>maven-install-plugin</artifactId><version>3.2.0</version></plugin>
        <plugin><artifactId>maven-shade-plugin</artifactId><version>3.6.2</version></plugin>
        <plugin><artifactId>maven-deploy-plugin</artifactId><version>3.2.0</version></plugin>
        <plugin><artifactId>maven-dependency-plugin</artifactId><version>3.11.0</version></plugin>
        <plugin>
          <artifactId>maven-failsafe-plugin</artifactId>
          <version>${surefire.version}</version>
          <configuration>
            <includes><include>**/*Test.java</include></includes>
            <groups>${process.tags}</groups>
          </configuration>
          <executions>
            <execution><id>processes</id><goals><goal>integration-test</goal><goal>verify</goal></goals></execution>
          </executions>
        </plugin>
        <plugin>
          <artifactId>maven-jar-plugin</artifactId>
          <version>3.5.1</version>
          <configuration>
            <archive>
              <manifestEntries>
                <Implementation-Title>Lograft</Implementation-Title>
                <Implementation-Version>${project.version}</Implementation-Version>
              </manifestEntries>
            </archive>
          </configuration>
        </plugin>
      </plugins>
    </pluginManagement>
    <plugins>
      <plugin>
        <artifactId>maven-enforcer-plugin</artifactId>
        <version>3.8.0</version>
        <executions>
          <execution>
            <id>build-tools</id><goals><goal>enforce</goal></goals>
            <configuration>
              <rules>
                <requireJavaVersion>
                  <version>[25.0.3,)</version>
                  <message>Lograft needs JDK 25.0.3 or later, but Maven runs on ${java.version}. Install it, and set JAVA_HOME to its folder.</message>
                </requireJavaVersion>
                <requireMavenVersion>
                  <version>[3.10,)</version>
                  <message>Lograft needs Maven 3.10 or later, but this is ${maven.version}. Install it, and put its mvn first on the PATH.</message>
                </requireMavenVersion>
              </rules>
            </configuration>
          </execution>
          <!-- Maven takes the nearest version of a library, even if another library was built for a newer one. Such jars fail
               only when the missing method is called. To fix a violation, set the newer version in dependencyManagement. -->
          <execution>
            <id>library-versions</id><goals><goal>enforce</goal></goals>
            <configuration>
              <skip>${library.versions.skip}</skip>
              <rules><requireUpperBoundDeps><excludedScopes><scope>test</scope></excludedScopes></requireUpperBoundDeps></rules>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-compiler-plugin</artifactId>
        <version>3.16.0</version>
        <configuration>
          <parameters>true</parameters>
          <proc>none</proc>
        </configuration>
      </plugin>
      <plugin>
        <artifactId>maven-surefire-plugin</artifactId>
        <version>${surefire.version}</version>
        <configuration><skipTests>${skipUnitTests}</skipTests></configuration>
      </plugin>
      <!-- "make fmt" or "mvn spotless:apply" fixes what this finds. -->
      <plugin>
        <groupId>com.diffplug.spotless</groupId>
        <artifactId>spotless-maven-plugin</artifactId>
        <version>3.12.0</version>
        <configuration>
          <java>
            <includes>
              <include>src/main/java/**/*.java</include>
              <include>src/test/java/**/*.java</include>
              <!-- The shop is no module, so the root checks it. -->
              <include>examples/shop/src/main/java/**/*.java</include>
            </includes>
            <palantirJavaFormat><version>${palantir.version}</version><formatJavadoc>false</formatJavadoc></palantirJavaFormat>
            <removeUnusedImports/>
            <importOrder/>
          </java>
        </configuration>
        <executions>
          <execution><id>format</id><phase>verify</phase><goals><goal>check</goal></goals></execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- -Dtest=FooTest and -Dit.test=FooTest run that class whatever its tags are. -->
    <profile>
      <id>named-unit-tests</id>
      <activation><property><name>test</name></property></activation>
      <properties>
        <excludedGroups>none</excludedGroups>
        <tests.quick>false</tests.quick>
      </properties>
    </profile>
    <profile>
      <id>named-process-tests</id>
      <activation><property><name>it.test</name></property></activation>
      <properties>
        <process.tags>any()|none()</process.tags>
        <excludedGroups>none</excludedGroups>
        <tests.quick>false</tests.quick>
      </properties>
    </profile>
    <!-- -Doption=schemas runs only the unit tests of that option, whose pom turns them on again. -->
    <profile>
      <id>one-option</id>
      <activation><property><name>option</name></property></activation>
      <properties><skipUnitTests>true</skipUnitTests></properties>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-enforcer-plugin</artifactId>
            <executions>
              <execution>
                <id>known-option</id><goals><goal>enforce</goal></goals>
                <configuration>
                  <rules>
                    <requireFilesExist>
                      <files><file>${maven.multiModuleProjectDirectory}/options/${option}/src</file></files>
                      <message>-Doption must name a folder in options. Otherwise no test would run.</message>
                    </requireFilesExist>
                  </rules>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <!-- -Dtests.all=true adds the long tests, and gives all tests their full size. -->
    <profile>
      <id>long-tests</id>
      <activation><property><name>tests.all</name><value>true</value></property></activation>
      <properties>
        <process.tags>any()|none()</process.tags>
        <excludedGroups>${tests.demanding}</excludedGroups>
        <tests.quick>false</tests.quick>
      </properties>
    </profile>
    <!-- bin/test hunt: the tests in which another seed may find another fault. -->
    <profile>
      <id>hunt</id>
      <properties>
        <groups>seeded</groups>
        <process.tags>seeded</process.tags>
        <excludedGroups>${tests.demanding}</excludedGroups>
        <tests.quick>false</tests.quick>
      </properties>
    </profile>
    <!-- "mvn -Pchecks" finds compiler warnings, Error Prone's bug patterns, and faults of format and style. That takes several
         times as long as the compiler alone. It has a folder of its own, so that no class of a plain build goes unchecked. -->
    <profile>
      <id>checks</id>
      <properties>
        <skipTests>true</skipTests>
        <!-- The programs that the tests start are not needed. -->
        <mdep.skip>true</mdep.skip>
      </properties>
      <build>
        <directory>${project.basedir}/target/checks</directory>
        <defaultGoal>spotless:check checkstyle:check test-compile</defaultGoal>
        <plugins>
          <plugin>
            <artifactId>maven-compiler-plugin</artifactId>
            <configuration>
              <showWarnings>true</showWarnings>
              <!-- .mvn/jvm.config opens the compiler to Error Prone. -->
              <compilerArgs>
                <arg>-Xlint:all,-path,-processing,-serial,-this-escape,-classfile,-options</arg>
                <arg>-Werror</arg>
                <arg>-XDcompilePolicy=simple</arg>
                <arg>--should-stop=ifError=FLOW</arg>
                <!-- UnnamedVariable is off: the formatter cannot read the syntax that it asks for. -->
                <!-- MixedMutabilityReturnType objects to an early "return List.of()", and asks for the types of Guava. -->
                <!-- Futures are handled by callbacks here; the futures that whenComplete and the like return are of no use. -->
                <arg>-Xplugin:ErrorProne -Xep:FutureReturnValueIgnored:OFF -Xep:MixedMutabilityReturnType:OFF -XepDisableWarningsInGeneratedCode -Xep:UnnamedVariable:OFF</arg>
              </compilerArgs>
              <annotationProcessorPaths>
                <path><groupId>com.google.errorprone</groupId><artifactId>error_prone_core</artifactId><version>${errorprone.version}</version></path>
              </annotationProcessorPaths>
            </configuration>
          </plugin>
          <plugin>
            <artifactId>maven-checkstyle-plugin</artifactId>
            <version>3.6.0</version>
            <dependencies>
              <dependency><groupId>com.puppycrawl.tools</groupId><artifactId>checkstyle</artifactId><version>${checkstyle.version}</version></dependency>
            </dependencies>
            <configuration>
              <consoleOutput>true</consoleOutput>
              <violationSeverity>error</violationSeverity>
              <configLocation>${checks.dir}/checkstyle.xml</configLocation>
              <sourceDirectories>
                <sourceDirectory>${project.build.sourceDirectory}</sourceDirectory>
                <sourceDirectory>${project.build.testSourceDirectory}</sourceDirectory>
                <sourceDirectory>${project.basedir}/examples/shop/src/main/java</sourceDirectory>
              </sourceDirectories>
            </configuration>
            <executions>
              <execution><id>style</id><phase>verify</phase><goals><goal>check</goal></goals></execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <!-- make install: jars of sources and Javadoc, which other builds have no use for. -->
    <profile>
      <id>documented</id>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-source-plugin</artifactId>
            <version>3.5.0</version>
            <executions>
              <execution><id>sources</id><goals><goal>jar-no-fork</goal></goals></execution>
            </executions>
          </plugin>
          <plugin>
            <artifactId>maven-javadoc-plugin</artifactId>
            <version>3.12.0</version>
            <configuration>
              <doclint>reference</doclint>
              <quiet>true</quiet>
              <detectOfflineLinks>false</detectOfflineLinks>
              <!-- Public for the sake of other packages, but not for applications. -->
              <sourceFileExcludes>
                <exclude>io/lograft/client/core/**</exclude>
                <exclude>io/lograft/client/transport/**</exclude>
                <exclude>io/lograft/proto/**</exclude>
                <exclude>io/lograft/wire/**</exclude>
              </sourceFileExcludes>
            </configuration>
            <executions>
              <execution><id>javadoc</id><goals><goal>jar</goal></goals></execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <!-- make release: deploys into a folder. -->
    <profile>
      <id>release</id>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-deploy-plugin</artifactId>
            <version>3.2.0</version>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>

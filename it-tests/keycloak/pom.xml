<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <!-- This is no module of the build, so only the long test of single sign-on downloads Keycloak.
       "mvn -f it-tests/keycloak package" unpacks it into target/keycloak. -->
  <groupId>io.lograft</groupId>
  <artifactId>lograft-keycloak</artifactId>
  <version>1</version>
  <packaging>pom</packaging>
  <name>Keycloak for the test of single sign-on</name>

  <build>
    <directory>${project.basedir}/../../target/keycloak</directory>
    <plugins>
      <plugin>
        <artifactId>maven-dependency-plugin</artifactId>
        <version>3.11.0</version>
        <executions>
          <execution>
            <id>server</id><phase>package</phase><goals><goal>unpack</goal></goals>
            <configuration>
              <artifactItems>
                <artifactItem>
                  <!-- The archives of 26.8 are not published with its POMs. -->
                  <groupId>org.keycloak</groupId><artifactId>keycloak-quarkus-dist</artifactId><version>26.7.5</version><type>zip</type>
                  <fileMappers>
                    <org.codehaus.plexus.components.io.filemappers.RegExpFileMapper>
                      <pattern>^keycloak-[^/]+/</pattern><replacement>./</replacement>
                    </org.codehaus.plexus.components.io.filemappers.RegExpFileMapper>
                  </fileMappers>
                </artifactItem>
              </artifactItems>
              <outputDirectory>${project.build.directory}</outputDirectory>
              <silent>true</silent>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>

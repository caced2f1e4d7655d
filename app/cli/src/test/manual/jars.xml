<?xml version="1.0" encoding="UTF-8"?>
<!-- Jars that readers of the manual download themselves. They are on no class path, so that an example has to find them as it says. -->
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.millrace</groupId>
    <artifactId>millrace-parent</artifactId>
    <version>0.1.0-SNAPSHOT</version>
    <relativePath>../../../../../pom.xml</relativePath>
  </parent>

  <artifactId>millrace-test-manual-jars</artifactId>
  <packaging>pom</packaging>

  <build>
    <directory>../../../target/manual-jars</directory>
    <plugins>
      <plugin>
        <artifactId>maven-dependency-plugin</artifactId>
        <configuration>
          <outputDirectory>${project.build.directory}</outputDirectory>
          <artifactItems>
            <artifactItem>
              <groupId>org.apache.kafka</groupId>
              <artifactId>connect-file</artifactId>
              <version>4.4.0</version>
            </artifactItem>
            <artifactItem>
              <groupId>org.apache.kafka</groupId>
              <artifactId>kafka-tools</artifactId>
              <version>${kafka.version}</version>
            </artifactItem>
          </artifactItems>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>

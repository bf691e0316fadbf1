<?xml version="1.0" encoding="UTF-8"?>
<!-- SPDX-License-Identifier: Apache-2.0 -->
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>org.kvorum</groupId>
    <artifactId>bundles</artifactId>
    <version>0.1.0-SNAPSHOT</version>
    <relativePath>../..</relativePath>
  </parent>

  <artifactId>org.kvorum.arch</artifactId>

  <name>org.kvorum.arch</name>
  <description>Architecture tests: checks the dependencies between bundles</description>

  <dependencies>
    <!-- The supported API. Tests that read its jars depend on this module for the build order. -->
    <dependency>
      <groupId>org.kvorum</groupId>
      <artifactId>org.kvorum.spi</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.kvorum</groupId>
      <artifactId>org.kvorum.client</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.kvorum</groupId>
      <artifactId>org.kvorum.embed</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.kvorum</groupId>
      <artifactId>org.kvorum.junit</artifactId>
      <scope>test</scope>
      <exclusions>
        <exclusion>
          <groupId>org.kvorum</groupId>
          <artifactId>org.kvorum.embed.shaded</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>org.kvorum</groupId>
      <artifactId>org.kvorum.storage.contract</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.kvorum</groupId>
      <artifactId>org.kvorum.backup.contract</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <profiles>
    <!-- The checks of prose are in neither tier. itests/lint and .ci/run select them with -Dkvorum.prose. -->
    <profile>
      <id>without-prose</id>
      <activation>
        <property>
          <name>!kvorum.prose</name>
        </property>
      </activation>
      <properties>
        <surefire.excludes>**/WritingTest*,**/TerminologyTest*</surefire.excludes>
      </properties>
    </profile>
  </profiles>
</project>

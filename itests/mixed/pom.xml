<?xml version="1.0" encoding="UTF-8"?>
<!-- SPDX-License-Identifier: Apache-2.0 -->
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>org.kvorum</groupId>
    <artifactId>itests</artifactId>
    <version>0.1.0-SNAPSHOT</version>
  </parent>

  <artifactId>org.kvorum.itests.mixed</artifactId>

  <name>org.kvorum.itests.mixed</name>
  <description>Clusters of which some members are etcd and some are Kvorum</description>

  <properties>
    <!-- These tests wait for real processes, so they need more time. -->
    <forbiddenapis.skip>true</forbiddenapis.skip>
    <!-- Two clusters at a time. Without the last line, JUnit starts another test whenever one waits. -->
    <test.settings>
      junit.jupiter.execution.timeout.default = 10 m
      junit.jupiter.execution.parallel.enabled = true
      junit.jupiter.execution.parallel.mode.default = concurrent
      junit.jupiter.execution.parallel.config.strategy = fixed
      junit.jupiter.execution.parallel.config.fixed.parallelism = 2
      junit.jupiter.execution.parallel.config.fixed.max-pool-size = 2
    </test.settings>
  </properties>

  <dependencies>
    <dependency>
      <groupId>org.kvorum</groupId>
      <artifactId>org.kvorum.itests.support</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.kvorum</groupId>
      <artifactId>org.kvorum.simulator</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
      <!-- Only the actions of the operator search. -->
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>org.kvorum</groupId>
      <artifactId>org.kvorum.tls</artifactId>
      <version>${project.version}</version>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.bouncycastle</groupId>
      <artifactId>bcpkix-jdk18on</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.etcd</groupId>
      <artifactId>jetcd-core</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.google.code.gson</groupId>
      <artifactId>gson</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.jspecify</groupId>
      <artifactId>jspecify</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.assertj</groupId>
      <artifactId>assertj-core</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <executions>
          <execution>
            <id>default-test</id>
            <phase>${test.late}</phase>
          </execution>
        </executions>
      </plugin>
      <!--
        This plugin never runs. Its dependencies only give the order of the build: the tests start the distribution, and
        two modules of clusters at once would overload a small machine.
      -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-antrun-plugin</artifactId>
        <dependencies>
          <dependency>
            <groupId>org.kvorum</groupId>
            <artifactId>org.kvorum.itests.process</artifactId>
            <version>${project.version}</version>
          </dependency>
        </dependencies>
      </plugin>
    </plugins>
  </build>
</project>

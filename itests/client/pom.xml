<?xml version="1.0" encoding="UTF-8"?>
<!-- SPDX-License-Identifier: Apache-2.0 -->
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>org.kvorum</groupId>
    <artifactId>itests</artifactId>
    <version>0.1.0-SNAPSHOT</version>
  </parent>

  <artifactId>org.kvorum.itests.client</artifactId>

  <name>org.kvorum.itests.client</name>
  <description>The client in the process, with Kvorum, and with etcd</description>

  <properties>
    <!-- These tests wait for real servers. -->
    <forbiddenapis.skip>true</forbiddenapis.skip>
    <!-- The classes run side by side, because they mostly wait. -->
    <test.settings>
      junit.jupiter.execution.timeout.default = 5 m
      junit.jupiter.execution.parallel.enabled = true
      junit.jupiter.execution.parallel.mode.classes.default = concurrent
      junit.jupiter.execution.parallel.config.strategy = fixed
      junit.jupiter.execution.parallel.config.fixed.parallelism = 8
      junit.jupiter.execution.parallel.config.fixed.max-pool-size = 8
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
      <groupId>org.kvorum</groupId>
      <artifactId>org.kvorum.embed</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.kvorum</groupId>
      <artifactId>org.kvorum.client</artifactId>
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
        <configuration>
          <argLine>${test.compiler} "-Djdk.net.hosts.file=${project.basedir}/src/test/hosts"</argLine>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>

<?xml version="1.0" encoding="UTF-8"?>
<!-- SPDX-License-Identifier: Apache-2.0 -->
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>org.kvorum</groupId>
    <artifactId>itests</artifactId>
    <version>0.1.0-SNAPSHOT</version>
  </parent>

  <artifactId>org.kvorum.itests.published</artifactId>

  <name>org.kvorum.itests.published</name>
  <description>Looks at what others get of a build: the bundles' manifests, the lists of them, and the archives</description>

  <properties>
    <!-- These tests wait for real processes, so they need more time. -->
    <forbiddenapis.skip>true</forbiddenapis.skip>
  </properties>

  <dependencies>
    <dependency>
      <groupId>org.kvorum</groupId>
      <artifactId>org.kvorum.itests.support</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
    </dependency>
    <!-- only for the build order -->
    <dependency>
      <groupId>org.kvorum</groupId>
      <artifactId>distro</artifactId>
      <version>${project.version}</version>
      <type>pom</type>
      <scope>test</scope>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>org.apache.felix</groupId>
      <artifactId>org.apache.felix.framework</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.apache.commons</groupId>
      <artifactId>commons-compress</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.google.code.gson</groupId>
      <artifactId>gson</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>biz.aQute.bnd</groupId>
      <artifactId>biz.aQute.bndlib</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>biz.aQute.bnd</groupId>
      <artifactId>biz.aQute.resolve</artifactId>
      <version>${bnd.version}</version>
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
        This plugin never runs. Its dependencies only give the order of the build: the tests read the results of these
        modules, and of all bundles.
      -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-antrun-plugin</artifactId>
        <dependencies>
          <dependency>
            <groupId>org.kvorum</groupId>
            <artifactId>kvorum-bom</artifactId>
            <version>${project.version}</version>
          </dependency>
          <dependency>
            <groupId>org.kvorum</groupId>
            <artifactId>kvorum-image</artifactId>
            <version>${project.version}</version>
          </dependency>
          <dependency>
            <groupId>org.kvorum</groupId>
            <artifactId>kvorum-features</artifactId>
            <version>${project.version}</version>
          </dependency>
          <dependency>
            <groupId>org.kvorum</groupId>
            <artifactId>org.kvorum.itests.modules</artifactId>
            <version>${project.version}</version>
          </dependency>
          <dependency>
            <groupId>org.kvorum</groupId>
            <artifactId>org.kvorum.arch</artifactId>
            <version>${project.version}</version>
          </dependency>
          <dependency>
            <groupId>org.kvorum</groupId>
            <artifactId>org.kvorum.health</artifactId>
            <version>${project.version}</version>
          </dependency>
        </dependencies>
      </plugin>
    </plugins>
  </build>
</project>

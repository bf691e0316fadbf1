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

  <artifactId>org.kvorum.junit</artifactId>

  <name>org.kvorum.junit</name>
  <description>A member or a cluster for JUnit tests</description>

  <dependencies>
    <!-- for the compiler, and for the imports of the bundle and the module; users get the shaded jar -->
    <dependency>
      <groupId>org.kvorum</groupId>
      <artifactId>org.kvorum.embed</artifactId>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>org.kvorum</groupId>
      <artifactId>org.kvorum.embed.shaded</artifactId>
    </dependency>
    <!-- provided by the project that uses this extension, perhaps in a different version -->
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter-api</artifactId>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>org.kvorum</groupId>
      <artifactId>org.kvorum.storage.xodus</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.etcd</groupId>
      <artifactId>jetcd-core</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>
</project>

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

  <artifactId>org.kvorum.client</artifactId>

  <name>org.kvorum.client</name>
  <description>A Java client for Kvorum and etcd</description>

  <dependencies>
    <dependency>
      <groupId>org.kvorum</groupId>
      <artifactId>org.kvorum.api.client</artifactId>
    </dependency>
    <dependency>
      <groupId>org.kvorum</groupId>
      <artifactId>org.kvorum.frames</artifactId>
    </dependency>
    <dependency>
      <groupId>org.kvorum</groupId>
      <artifactId>org.kvorum.text</artifactId>
    </dependency>
    <dependency>
      <groupId>org.kvorum</groupId>
      <artifactId>org.kvorum.tls</artifactId>
    </dependency>
    <dependency>
      <groupId>org.osgi</groupId>
      <artifactId>osgi.core</artifactId>
      <scope>provided</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>de.thetaphi</groupId>
        <artifactId>forbiddenapis</artifactId>
        <configuration>
          <!-- In an application, these two ask the operating system for the time. -->
          <excludes>
            <exclude>**/SystemScheduler.class</exclude>
            <exclude>**/Dialer.class</exclude>
          </excludes>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>

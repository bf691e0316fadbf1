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

  <artifactId>org.kvorum.proxy</artifactId>

  <name>org.kvorum.proxy</name>
  <description>The subcommands kvorum gateway and kvorum grpc-proxy</description>

  <dependencies>
    <dependency>
      <groupId>org.kvorum</groupId>
      <artifactId>org.kvorum.api</artifactId>
    </dependency>
    <dependency>
      <groupId>org.kvorum</groupId>
      <artifactId>org.kvorum.client</artifactId>
    </dependency>
    <dependency>
      <groupId>org.kvorum</groupId>
      <artifactId>org.kvorum.http</artifactId>
    </dependency>
    <dependency>
      <groupId>org.kvorum</groupId>
      <artifactId>org.kvorum.proto</artifactId>
    </dependency>
    <dependency>
      <groupId>org.kvorum</groupId>
      <artifactId>org.kvorum.sockets</artifactId>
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
      <groupId>org.kvorum</groupId>
      <artifactId>org.kvorum.config</artifactId>
    </dependency>
    <dependency>
      <groupId>com.google.code.gson</groupId>
      <artifactId>gson</artifactId>
    </dependency>
    <dependency>
      <groupId>org.kvorum</groupId>
      <artifactId>org.kvorum.cli</artifactId>
    </dependency>
    <!-- ServiceLoader finds these parts at run time -->
    <dependency>
      <groupId>org.kvorum</groupId>
      <artifactId>org.kvorum.metrics</artifactId>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>org.kvorum</groupId>
      <artifactId>org.kvorum.env.system</artifactId>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>org.kvorum</groupId>
      <artifactId>org.kvorum.embed</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.kvorum</groupId>
      <artifactId>org.kvorum.env.sim</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.kvorum</groupId>
      <artifactId>org.kvorum.itests.stubs</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.kvorum</groupId>
      <artifactId>org.kvorum.itests.support</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>de.thetaphi</groupId>
        <artifactId>forbiddenapis</artifactId>
        <configuration>
          <!-- The entry point ends the process. -->
          <excludes>
            <exclude>**/Proxies.class</exclude>
          </excludes>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>

<?xml version="1.0" encoding="UTF-8"?>
<!-- SPDX-License-Identifier: Apache-2.0 -->
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>org.kvorum</groupId>
    <artifactId>itests</artifactId>
    <version>0.1.0-SNAPSHOT</version>
  </parent>

  <artifactId>org.kvorum.itests.summary</artifactId>

  <name>org.kvorum.itests.summary</name>
  <description>Says at the end of the build where the tests have spent their time, and what they have skipped</description>

  <build>
    <plugins>
      <!-- This plugin never runs. Its dependencies only give the order of the build: this module is the last one. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-antrun-plugin</artifactId>
        <dependencies>
          <dependency>
            <groupId>org.kvorum</groupId>
            <artifactId>org.kvorum.bench</artifactId>
            <version>${project.version}</version>
          </dependency>
          <dependency>
            <groupId>org.kvorum</groupId>
            <artifactId>org.kvorum.model</artifactId>
            <version>${project.version}</version>
          </dependency>
          <dependency>
            <groupId>org.kvorum</groupId>
            <artifactId>org.kvorum.itests.embedded</artifactId>
            <version>${project.version}</version>
          </dependency>
          <dependency>
            <groupId>org.kvorum</groupId>
            <artifactId>org.kvorum.itests.examples</artifactId>
            <version>${project.version}</version>
          </dependency>
          <dependency>
            <groupId>org.kvorum</groupId>
            <artifactId>org.kvorum.itests.karaf</artifactId>
            <version>${project.version}</version>
          </dependency>
          <dependency>
            <groupId>org.kvorum</groupId>
            <artifactId>org.kvorum.itests.mixed</artifactId>
            <version>${project.version}</version>
          </dependency>
          <dependency>
            <groupId>org.kvorum</groupId>
            <artifactId>org.kvorum.itests.osgi</artifactId>
            <version>${project.version}</version>
          </dependency>
          <dependency>
            <groupId>org.kvorum</groupId>
            <artifactId>org.kvorum.itests.published</artifactId>
            <version>${project.version}</version>
          </dependency>
          <dependency>
            <groupId>org.kvorum</groupId>
            <artifactId>org.kvorum.simulator</artifactId>
            <version>${project.version}</version>
          </dependency>
          <dependency>
            <groupId>org.kvorum</groupId>
            <artifactId>org.kvorum.itests.wire</artifactId>
            <version>${project.version}</version>
          </dependency>
        </dependencies>
      </plugin>
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>exec-maven-plugin</artifactId>
        <executions>
          <execution>
            <id>summary</id>
            <phase>verify</phase>
            <goals>
              <goal>java</goal>
            </goals>
            <configuration>
              <mainClass>org.kvorum.itests.summary.Summary</mainClass>
              <arguments>
                <argument>${kvorum.root}</argument>
                <argument>${maven.build.timestamp}</argument>
              </arguments>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>

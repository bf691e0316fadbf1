<?xml version="1.0" encoding="UTF-8"?>
<!-- SPDX-License-Identifier: Apache-2.0 -->
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>org.kvorum</groupId>
    <artifactId>kvorum</artifactId>
    <version>0.1.0-SNAPSHOT</version>
  </parent>

  <artifactId>itests</artifactId>
  <packaging>pom</packaging>

  <name>itests</name>
  <description>What looks at Kvorum from outside</description>

  <modules>
    <module>bench</module>
    <module>checker</module>
    <module>client</module>
    <module>examples</module>
    <module>embedded</module>
    <module>karaf</module>
    <module>mixed</module>
    <module>model</module>
    <module>modules</module>
    <module>osgi</module>
    <module>process</module>
    <module>published</module>
    <module>simulator</module>
    <module>stubs</module>
    <module>support</module>
    <module>wire</module>
    <module>summary</module>
  </modules>

  <properties>
    <!-- Tests of bundles need the module support, so a release builds it. -->
    <maven.deploy.skip>true</maven.deploy.skip>
  </properties>

  <dependencyManagement>
    <dependencies>
      <!-- the versions of our own bundles -->
      <dependency>
        <groupId>org.kvorum</groupId>
        <artifactId>kvorum-bom</artifactId>
        <version>${project.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <build>
    <resources>
      <resource>
        <directory>src/main/resources</directory>
      </resource>
      <!-- Many modules have only tests, and Maven warns of an empty jar. -->
      <resource>
        <directory>${kvorum.root}</directory>
        <targetPath>META-INF</targetPath>
        <includes>
          <include>LICENSE</include>
        </includes>
      </resource>
    </resources>
  </build>
</project>

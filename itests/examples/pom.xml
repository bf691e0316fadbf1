<?xml version="1.0" encoding="UTF-8"?>
<!-- SPDX-License-Identifier: Apache-2.0 -->
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>org.kvorum</groupId>
    <artifactId>itests</artifactId>
    <version>0.1.0-SNAPSHOT</version>
  </parent>

  <artifactId>org.kvorum.itests.examples</artifactId>

  <name>org.kvorum.itests.examples</name>
  <description>Builds what lies in examples as a third party would, and drops it into the distribution</description>

  <properties>
    <!-- These tests wait for real processes, so they need more time. -->
    <forbiddenapis.skip>true</forbiddenapis.skip>
  </properties>

  <dependencies>
    <!-- The parents of our POMs. The option addParentPoms would fail on the POM of BoringSSL, which Maven rejects. -->
    <dependency>
      <groupId>org.kvorum</groupId>
      <artifactId>kvorum</artifactId>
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
      <groupId>org.kvorum</groupId>
      <artifactId>bundles</artifactId>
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
      <groupId>org.kvorum</groupId>
      <artifactId>org.kvorum.itests.support</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
    </dependency>
    <!-- The dependencies of the examples. -->
    <dependency>
      <groupId>org.kvorum</groupId>
      <artifactId>org.kvorum.spi</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.kvorum</groupId>
      <artifactId>org.kvorum.storage.contract</artifactId>
      <scope>test</scope>
    </dependency>
    <!-- What the projects of PublishedPomsTest depend on. -->
    <dependency>
      <groupId>org.kvorum</groupId>
      <artifactId>org.kvorum.junit</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.kvorum</groupId>
      <artifactId>org.kvorum.embed</artifactId>
      <scope>test</scope>
    </dependency>
    <!-- The parent of the bundles takes versions from it. -->
    <dependency>
      <groupId>org.kvorum</groupId>
      <artifactId>kvorum-bom</artifactId>
      <version>${project.version}</version>
      <type>pom</type>
      <scope>test</scope>
    </dependency>
    <!-- What the containers of KarafClusterExampleTest install. -->
    <dependency>
      <groupId>org.kvorum</groupId>
      <artifactId>kvorum-features</artifactId>
      <version>${project.version}</version>
      <type>xml</type>
      <classifier>features</classifier>
      <scope>test</scope>
    </dependency>
    <!-- The distribution in which their jars are installed, and its bundles. -->
    <dependency>
      <groupId>org.kvorum</groupId>
      <artifactId>distro</artifactId>
      <version>${project.version}</version>
      <type>pom</type>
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
      <!-- A repository with the artifacts of this build, so that they need not be installed first. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>repository</id>
            <phase>pre-integration-test</phase>
            <goals>
              <goal>copy-dependencies</goal>
            </goals>
            <configuration>
              <includeGroupIds>org.kvorum</includeGroupIds>
              <outputDirectory>${project.build.directory}/repository</outputDirectory>
              <useRepositoryLayout>true</useRepositoryLayout>
              <copyPom>true</copyPom>
              <overWriteSnapshots>true</overWriteSnapshots>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <executions>
          <!-- in a later phase than usual, because the tests need artifacts, not classes -->
          <execution>
            <id>default-test</id>
            <phase>integration-test</phase>
            <configuration>
              <systemPropertyVariables>
                <maven.home>${maven.home}</maven.home>
                <repository.built>${project.build.directory}/repository</repository.built>
                <repository.local>${settings.localRepository}</repository.local>
                <root>${kvorum.root}</root>
                <network>offline=${settings.offline}</network>
                <kvorum.version>${project.version}</kvorum.version>
                <karaf.version>${karaf.version}</karaf.version>
                <spring.boot.version>${spring.boot.version}</spring.boot.version>
                <distribution>${kvorum.root}/distro/target/kvorum</distribution>
                <scratch>${project.build.directory}</scratch>
              </systemPropertyVariables>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>

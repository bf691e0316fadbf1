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

  <artifactId>org.kvorum.api</artifactId>

  <name>org.kvorum.api</name>
  <description>The service provider interfaces between the bundles of a member</description>

  <dependencies>
    <dependency>
      <groupId>org.kvorum</groupId>
      <artifactId>org.kvorum.api.client</artifactId>
    </dependency>
    <dependency>
      <groupId>org.kvorum</groupId>
      <artifactId>org.kvorum.settings</artifactId>
    </dependency>
    <dependency>
      <groupId>org.kvorum</groupId>
      <artifactId>org.kvorum.spi</artifactId>
    </dependency>
    <dependency>
      <groupId>org.kvorum</groupId>
      <artifactId>org.kvorum.bytes</artifactId>
    </dependency>
    <dependency>
      <groupId>org.kvorum</groupId>
      <artifactId>org.kvorum.raft</artifactId>
    </dependency>
    <dependency>
      <groupId>org.kvorum</groupId>
      <artifactId>org.kvorum.command</artifactId>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-antrun-plugin</artifactId>
        <executions>
          <!-- The only source of the version and the commit, for KvorumBuild and the distribution's scripts. -->
          <execution>
            <id>build-properties</id>
            <phase>generate-resources</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target>
                <property file="${kvorum.root}/.mvn/commit"/>
                <!-- git-dir: the sources may have been unpacked inside another repository -->
                <!-- sh: Ant would log an error without Git or without a repository -->
                <exec executable="sh" outputproperty="head.commit" errorproperty="git.error" failifexecutionfails="false">
                  <arg value="-c"/>
                  <arg value='git "$@" || true'/>
                  <arg value="sh"/>
                  <arg value="--git-dir=${kvorum.root}/.git"/>
                  <arg value="rev-parse"/>
                  <arg value="HEAD"/>
                </exec>
                <concat destfile="${project.build.directory}/build.properties">
                  <string value="version=${project.version}&#10;commit=${archived.commit} ${head.commit}&#10;"/>
                  <filterchain>
                    <tokenfilter>
                      <replaceregex pattern="^commit=.*?([0-9a-f]{8})[0-9a-f]{32}.*" replace="commit=\1"/>
                      <replaceregex pattern="^commit=.* .*" replace="commit=unknown"/>
                    </tokenfilter>
                  </filterchain>
                </concat>
                <!-- only after a change: a new jar makes Maven compile all modules that depend on it -->
                <property name="package.directory" value="${project.build.outputDirectory}/org/kvorum/api/member"/>
                <copy todir="${package.directory}" overwrite="true">
                  <fileset dir="${project.build.directory}" includes="build.properties">
                    <different targetdir="${package.directory}"/>
                  </fileset>
                </copy>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>

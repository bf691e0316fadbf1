<?xml version="1.0" encoding="UTF-8"?>
<!-- SPDX-License-Identifier: Apache-2.0 -->
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>org.kvorum</groupId>
    <artifactId>kvorum</artifactId>
    <version>0.1.0-SNAPSHOT</version>
    <relativePath>../..</relativePath>
  </parent>

  <artifactId>kvorum-image</artifactId>
  <!-- not "pom", because the plugin ignores such modules; there is no jar anyway -->
  <packaging>jar</packaging>

  <name>kvorum-image</name>
  <description>The distribution as an OCI image</description>

  <properties>
    <kvorum.home>${project.basedir}/../target/kvorum</kvorum.home>
    <kvorum.image.rest>${project.build.directory}/rest</kvorum.image.rest>
    <!--
      The base image. With "scratch", the image contains only the program, and cannot run without a base that has a
      shell and Java. The profile "runtime" builds such a base; docs/start/install.md names others.
    -->
    <kvorum.image.base>scratch</kvorum.image.base>
    <!-- For the profile "runtime": another JDK than that of the start scripts, such as a JDK for ARM64. -->
    <kvorum.image.jdk/>
    <kvorum.image>kvorum:${project.version}</kvorum.image>
    <maven.install.skip>true</maven.install.skip>
    <maven.deploy.skip>true</maven.deploy.skip>
  </properties>

  <dependencies>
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
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <executions>
          <execution>
            <id>default-jar</id>
            <phase>none</phase>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-antrun-plugin</artifactId>
        <executions>
          <!-- the plugin needs a directory for classes, even an empty one, and Git does not store empty directories -->
          <execution>
            <id>rest</id>
            <phase>pre-integration-test</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target>
                <mkdir dir="${project.build.outputDirectory}"/>
                <mkdir dir="${kvorum.image.rest}/var/lib/kvorum"/>
              </target>
            </configuration>
          </execution>
          <execution>
            <id>layout</id>
            <phase>post-integration-test</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target>
                <delete dir="${project.build.directory}/oci"/>
                <untar src="${project.build.directory}/kvorum-oci.tar" dest="${project.build.directory}/oci"/>
                <delete file="${project.build.directory}/kvorum-oci.tar"/>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>com.google.cloud.tools</groupId>
        <artifactId>jib-maven-plugin</artifactId>
        <executions>
          <execution>
            <id>image</id>
            <phase>integration-test</phase>
            <goals>
              <goal>buildTar</goal>
            </goals>
          </execution>
        </executions>
        <configuration>
          <from>
            <image>${kvorum.image.base}</image>
          </from>
          <to>
            <image>${kvorum.image}</image>
          </to>
          <extraDirectories>
            <paths>
              <path>
                <from>${kvorum.home}</from>
                <into>/opt/kvorum</into>
                <excludes>
                  <exclude>cache/**</exclude>
                  <exclude>lib/cache/**</exclude>
                </excludes>
              </path>
              <path>
                <from>${kvorum.image.rest}</from>
                <into>/</into>
              </path>
              <path>
                <from>${project.basedir}/root</from>
                <into>/</into>
              </path>
            </paths>
            <permissions>
              <permission>
                <file>/usr/local/bin/*</file>
                <mode>755</mode>
              </permission>
              <permission>
                <file>/opt/kvorum/bin/*</file>
                <mode>755</mode>
              </permission>
              <!-- so that the container can run as any user -->
              <permission>
                <file>/var/lib/kvorum</file>
                <mode>777</mode>
              </permission>
            </permissions>
          </extraDirectories>
          <container>
            <format>OCI</format>
            <!-- root, as in etcd's image, because a data directory mounted by a compose file belongs to root -->
            <entrypoint>
              <arg>/usr/local/bin/kvorum-entrypoint</arg>
            </entrypoint>
            <args>
              <arg>etcd</arg>
            </args>
            <workingDirectory>/var/lib/kvorum</workingDirectory>
            <!-- no variables for etcd's flags, because a variable and its flag together are an error -->
            <environment>
              <KVORUM_CACHE_DIR>/var/cache/kvorum</KVORUM_CACHE_DIR>
              <ETCD_SHELL_SOCKET>true</ETCD_SHELL_SOCKET>
            </environment>
            <ports>
              <port>2379</port>
              <port>2380</port>
            </ports>
            <volumes>
              <volume>/var/lib/kvorum</volume>
            </volumes>
            <labels>
              <org.opencontainers.image.title>kvorum</org.opencontainers.image.title>
              <org.opencontainers.image.version>${project.version}</org.opencontainers.image.version>
              <org.opencontainers.image.licenses>Apache-2.0</org.opencontainers.image.licenses>
              <org.opencontainers.image.url>${kvorum.url}</org.opencontainers.image.url>
            </labels>
            <creationTime>${project.build.outputTimestamp}</creationTime>
            <filesModificationTime>${project.build.outputTimestamp}</filesModificationTime>
          </container>
          <outputPaths>
            <tar>${project.build.directory}/kvorum-oci.tar</tar>
          </outputPaths>
        </configuration>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!--
      A complete image, also as an archive for "docker load". Not built by default, because its base needs Debian
      packages.
    -->
    <profile>
      <id>runtime</id>
      <properties>
        <kvorum.image.base>tar://${project.build.directory}/base.tar</kvorum.image.base>
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-antrun-plugin</artifactId>
            <executions>
              <execution>
                <id>base</id>
                <phase>pre-integration-test</phase>
                <goals>
                  <goal>run</goal>
                </goals>
                <configuration>
                  <target>
                    <exec executable="${project.basedir}/base" failonerror="true">
                      <arg value="${kvorum.home}"/>
                      <arg value="${project.build.outputTimestamp}"/>
                      <arg value="${project.build.directory}/base.tar"/>
                      <arg value="${kvorum.image.jdk}"/>
                    </exec>
                  </target>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>com.google.cloud.tools</groupId>
            <artifactId>jib-maven-plugin</artifactId>
            <executions>
              <execution>
                <id>archive</id>
                <phase>integration-test</phase>
                <goals>
                  <goal>buildTar</goal>
                </goals>
                <configuration>
                  <container>
                    <format>Docker</format>
                  </container>
                  <outputPaths>
                    <tar>${project.build.directory}/kvorum-image.tar</tar>
                  </outputPaths>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>

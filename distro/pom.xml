<?xml version="1.0" encoding="UTF-8"?>
<!-- SPDX-License-Identifier: Apache-2.0 -->
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>org.kvorum</groupId>
    <artifactId>kvorum</artifactId>
    <version>0.1.0-SNAPSHOT</version>
  </parent>

  <artifactId>distro</artifactId>
  <packaging>pom</packaging>

  <name>distro</name>
  <description>The distribution: Apache Felix, the resolved bundles, and the start scripts</description>

  <properties>
    <kvorum.home>${project.build.directory}/kvorum</kvorum.home>
    <kvorum.deb>${project.build.directory}/deb</kvorum.deb>
    <!-- The package's runtime is made from the JDK of the build, which decides its architecture. -->
    <kvorum.runtime>${project.build.directory}/runtime</kvorum.runtime>
    <kvorum.architecture>${os.arch}</kvorum.architecture>
    <kvorum.pages>${project.build.directory}/pages</kvorum.pages>
    <build.started>${maven.build.timestamp}</build.started>
    <phase.prepare>prepare-package</phase.prepare>
    <phase.assemble>package</phase.assemble>
    <!-- the archive and the package are not for a Maven repository -->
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

  <!-- The resolver can choose from these bundles; kvorum.bndrun lists the required ones. -->
  <dependencies>
    <dependency>
      <groupId>org.kvorum</groupId>
      <artifactId>org.kvorum.launcher</artifactId>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>org.kvorum</groupId>
      <artifactId>org.kvorum.logging</artifactId>
      <scope>runtime</scope>
    </dependency>
    <!-- depends on all parts of a member -->
    <dependency>
      <groupId>org.kvorum</groupId>
      <artifactId>org.kvorum.embed</artifactId>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>org.kvorum</groupId>
      <artifactId>org.kvorum.local</artifactId>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>org.kvorum</groupId>
      <artifactId>org.kvorum.storage.xodus</artifactId>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>org.kvorum</groupId>
      <artifactId>org.kvorum.auth.jwt</artifactId>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>org.kvorum</groupId>
      <artifactId>org.kvorum.discovery.dns</artifactId>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>org.kvorum</groupId>
      <artifactId>org.kvorum.discovery.etcd</artifactId>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>org.kvorum</groupId>
      <artifactId>org.kvorum.backup</artifactId>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>org.kvorum</groupId>
      <artifactId>org.kvorum.backup.s3</artifactId>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>org.kvorum</groupId>
      <artifactId>org.kvorum.metrics</artifactId>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>org.kvorum</groupId>
      <artifactId>org.kvorum.console</artifactId>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>org.kvorum</groupId>
      <artifactId>org.kvorum.tracing</artifactId>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>org.kvorum</groupId>
      <artifactId>org.kvorum.ctl</artifactId>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>org.kvorum</groupId>
      <artifactId>org.kvorum.utl</artifactId>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>org.kvorum</groupId>
      <artifactId>org.kvorum.proxy</artifactId>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>io.github.java-diff-utils</groupId>
      <artifactId>java-diff-utils</artifactId>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>org.kvorum</groupId>
      <artifactId>org.kvorum.configadmin</artifactId>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>org.kvorum</groupId>
      <artifactId>org.kvorum.logservice</artifactId>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>org.kvorum</groupId>
      <artifactId>org.kvorum.leader</artifactId>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>org.kvorum</groupId>
      <artifactId>org.kvorum.sharedconfig</artifactId>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>org.kvorum</groupId>
      <artifactId>org.kvorum.remoteservices</artifactId>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>org.apache.felix</groupId>
      <artifactId>org.apache.felix.cm.json</artifactId>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>org.apache.felix</groupId>
      <artifactId>org.apache.felix.converter</artifactId>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>org.apache.sling</groupId>
      <artifactId>org.apache.sling.commons.johnzon</artifactId>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>org.osgi</groupId>
      <artifactId>org.osgi.service.remoteserviceadmin</artifactId>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>org.kvorum</groupId>
      <artifactId>org.kvorum.shell</artifactId>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>org.apache.felix</groupId>
      <artifactId>org.apache.felix.configadmin</artifactId>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>org.apache.felix</groupId>
      <artifactId>org.apache.felix.fileinstall</artifactId>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>org.apache.felix</groupId>
      <artifactId>org.apache.felix.metatype</artifactId>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>org.osgi</groupId>
      <artifactId>org.osgi.service.log</artifactId>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>org.apache.felix</groupId>
      <artifactId>org.apache.felix.gogo.runtime</artifactId>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>org.apache.felix</groupId>
      <artifactId>org.apache.felix.gogo.command</artifactId>
      <scope>runtime</scope>
    </dependency>
    <!-- hidden from the resolver, because only the launcher installs it -->
    <dependency>
      <groupId>org.apache.felix</groupId>
      <artifactId>org.apache.felix.gogo.shell</artifactId>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>org.jline</groupId>
      <artifactId>jline</artifactId>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>org.osgi</groupId>
      <artifactId>org.osgi.service.metatype</artifactId>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>org.apache.felix</groupId>
      <artifactId>org.apache.felix.framework</artifactId>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>org.apache.felix</groupId>
      <artifactId>org.apache.felix.scr</artifactId>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>org.osgi</groupId>
      <artifactId>org.osgi.service.component</artifactId>
      <scope>runtime</scope>
      <exclusions>
        <exclusion>
          <groupId>org.osgi</groupId>
          <artifactId>osgi.annotation</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>org.osgi</groupId>
      <artifactId>org.osgi.util.function</artifactId>
      <scope>runtime</scope>
      <exclusions>
        <exclusion>
          <groupId>org.osgi</groupId>
          <artifactId>osgi.annotation</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>org.osgi</groupId>
      <artifactId>org.osgi.util.promise</artifactId>
      <scope>runtime</scope>
      <exclusions>
        <exclusion>
          <groupId>org.osgi</groupId>
          <artifactId>osgi.annotation</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-api</artifactId>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-transport-classes-epoll</artifactId>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-transport-native-epoll</artifactId>
      <classifier>linux-x86_64</classifier>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-tcnative-classes</artifactId>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-tcnative-boringssl-static</artifactId>
      <classifier>linux-x86_64</classifier>
      <scope>runtime</scope>
    </dependency>
    <!-- "provided" hides them from the resolver: both fragments of BoringSSL have the same name and version -->
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-transport-native-epoll</artifactId>
      <classifier>linux-aarch_64</classifier>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-tcnative-boringssl-static</artifactId>
      <classifier>linux-aarch_64</classifier>
      <scope>provided</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <!--
        the build fails if the resolved bundles have changed; ./mvnw -pl distro bnd-resolver:resolve
        -Dresolve.failOnChanges=false updates the lists
      -->
      <plugin>
        <groupId>biz.aQute.bnd</groupId>
        <artifactId>bnd-resolver-maven-plugin</artifactId>
        <configuration>
          <bndruns>
            <bndrun>kvorum.bndrun</bndrun>
            <bndrun>platform.bndrun</bndrun>
          </bndruns>
          <failOnChanges>${resolve.failOnChanges}</failOnChanges>
          <includeDependencyManagement>false</includeDependencyManagement>
        </configuration>
        <executions>
          <execution>
            <id>resolve</id>
            <phase>prepare-package</phase>
            <goals>
              <goal>resolve</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>biz.aQute.bnd</groupId>
        <artifactId>bnd-export-maven-plugin</artifactId>
        <configuration>
          <bndruns>
            <bndrun>kvorum.bndrun</bndrun>
            <bndrun>platform.bndrun</bndrun>
          </bndruns>
          <bundlesOnly>true</bundlesOnly>
          <resolve>false</resolve>
        </configuration>
        <executions>
          <execution>
            <id>export</id>
            <phase>${phase.assemble}</phase>
            <goals>
              <goal>export</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-antrun-plugin</artifactId>
        <executions>
          <!-- the export does not delete the files of an earlier export -->
          <execution>
            <id>clear</id>
            <phase>${phase.prepare}</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target>
                <delete dir="${project.build.directory}/export"/>
                <delete dir="${kvorum.home}"/>
              </target>
            </configuration>
          </execution>
          <execution>
            <id>assemble</id>
            <phase>${phase.assemble}</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target xmlns:if="ant:if" xmlns:unless="ant:unless">
                <copy todir="${kvorum.home}/bundle">
                  <fileset dir="${project.build.directory}/export/kvorum" includes="*.jar"/>
                </copy>
                <!-- the additional bundles of the platform -->
                <copy todir="${kvorum.home}/platform">
                  <fileset dir="${project.build.directory}/export/platform" includes="*.jar">
                    <present targetdir="${kvorum.home}/bundle" present="srconly"/>
                  </fileset>
                </copy>
                <!-- installed only with backup-to, and so not on the class path of a member -->
                <copy file="${org.kvorum:org.kvorum.backup:jar}" tofile="${kvorum.home}/backup/org.kvorum.backup-${project.version}.jar"/>
                <copy file="${org.kvorum:org.kvorum.backup.s3:jar}" tofile="${kvorum.home}/backup/org.kvorum.backup.s3-${project.version}.jar"/>
                <copy file="${com.github.luben:zstd-jni:jar}" tofile="${kvorum.home}/backup/zstd-jni-${zstd.version}.jar"/>
                <copy file="${org.apache.felix:org.apache.felix.gogo.shell:jar}" todir="${kvorum.home}/lib/gogo"/>
                <!-- on ARM64, the launcher installs these instead of the fragments for x86-64 -->
                <copy file="${io.netty:netty-transport-native-epoll:jar:linux-aarch_64}" todir="${kvorum.home}/lib/aarch64"/>
                <copy file="${io.netty:netty-tcnative-boringssl-static:jar:linux-aarch_64}" todir="${kvorum.home}/lib/aarch64"/>
                <copy file="${org.kvorum:org.kvorum.launcher:jar}" tofile="${kvorum.home}/lib/org.kvorum.launcher.jar"/>
                <copy file="${org.kvorum:org.kvorum.proxy:jar}" tofile="${kvorum.home}/lib/proxy/org.kvorum.proxy.jar"/>
                <copy file="${org.apache.felix:org.apache.felix.framework:jar}" tofile="${kvorum.home}/lib/org.apache.felix.framework.jar"/>
                <!--
                  a jar that only has a manifest, with the class path and access to java.lang, which the launcher
                  needs to end by a signal
                -->
                <path id="classes">
                  <fileset dir="${kvorum.home}" includes="lib/*.jar"/>
                  <fileset dir="${kvorum.home}" includes="bundle/*.jar"/>
                  <fileset dir="${kvorum.home}" includes="platform/*.jar"/>
                  <fileset dir="${kvorum.home}" includes="lib/aarch64/*.jar"/>
                  <fileset dir="${kvorum.home}" includes="lib/proxy/*.jar"/>
                </path>
                <manifestclasspath property="kvorum.classes" jarfile="${kvorum.home}/lib/kvorum.jar">
                  <classpath refid="classes"/>
                </manifestclasspath>
                <jar destfile="${kvorum.home}/lib/kvorum.jar" whenmanifestonly="create" modificationtime="${project.build.outputTimestamp}">
                  <manifest>
                    <attribute name="Main-Class" value="org.kvorum.launcher.Start"/>
                    <attribute name="Class-Path" value="${kvorum.classes}"/>
                    <attribute name="Add-Opens" value="java.base/java.lang"/>
                    <attribute name="Enable-Native-Access" value="ALL-UNNAMED"/>
                  </manifest>
                </jar>
                <!-- for lib/java.sh, which cannot read the manifest -->
                <pathconvert property="kvorum.jars" pathsep=" " dirsep="/">
                  <fileset dir="${kvorum.home}" includes="bundle/*.jar,platform/*.jar"/>
                  <regexpmapper from="([^/]+/[^/]+)$" to="\1" handledirsep="true"/>
                </pathconvert>
                <echo file="${kvorum.home}/lib/jars" message="${kvorum.jars}${line.separator}"/>
                <!-- the client: its own jars, and those of the member's jars that it needs -->
                <copy file="${org.kvorum:org.kvorum.ctl:jar}" tofile="${kvorum.home}/lib/ctl/org.kvorum.ctl.jar"/>
                <copy file="${org.kvorum:org.kvorum.cli:jar}" tofile="${kvorum.home}/lib/ctl/org.kvorum.cli.jar"/>
                <copy file="${org.kvorum:org.kvorum.admin:jar}" tofile="${kvorum.home}/lib/ctl/org.kvorum.admin.jar"/>
                <copy file="${io.github.java-diff-utils:java-diff-utils:jar}" tofile="${kvorum.home}/lib/ctl/java-diff-utils.jar"/>
                <path id="ctl.classes">
                  <fileset dir="${kvorum.home}" includes="lib/ctl/*.jar"/>
                  <fileset dir="${kvorum.home}/platform" includes="jline-*"/>
                  <fileset dir="${kvorum.home}/bundle" includes="gson-*,org.kvorum.api-*,org.kvorum.api.client-*,org.kvorum.concurrent-*,org.kvorum.settings-*,org.kvorum.spi-*,org.kvorum.support-*,org.kvorum.bytes-*,org.kvorum.client-*,org.kvorum.command-*,org.kvorum.discovery.dns-*,org.kvorum.frames-*,org.kvorum.proto-*,org.kvorum.text-*,org.kvorum.tls-*,protobuf-java-${protobuf.version}*,slf4j-api-*"/>
                </path>
                <manifestclasspath property="ctl.classes" jarfile="${kvorum.home}/lib/kvorumctl.jar">
                  <classpath refid="ctl.classes"/>
                </manifestclasspath>
                <jar destfile="${kvorum.home}/lib/kvorumctl.jar" whenmanifestonly="create" modificationtime="${project.build.outputTimestamp}">
                  <manifest>
                    <attribute name="Main-Class" value="org.kvorum.ctl.CtlMain"/>
                    <attribute name="Class-Path" value="${ctl.classes}"/>
                    <attribute name="Enable-Native-Access" value="ALL-UNNAMED"/>
                  </manifest>
                </jar>
                <!-- the offline tool, which also uses the jars of the member and of the client -->
                <copy file="${org.kvorum:org.kvorum.utl:jar}" tofile="${kvorum.home}/lib/utl/org.kvorum.utl.jar"/>
                <copy todir="${kvorum.home}">
                  <fileset dir="${project.basedir}" includes="bin/**,conf/**,lib/**,licenses/**,monitoring/**,plugins/**,systemd/**"/>
                  <fileset dir="${kvorum.root}" includes="LICENSE,NOTICE"/>
                </copy>
                <!-- the scripts print the version without starting Java -->
                <loadproperties prefix="current">
                  <zipentry zipfile="${org.kvorum:org.kvorum.api:jar}" name="org/kvorum/api/member/build.properties"/>
                </loadproperties>
                <replace dir="${kvorum.home}/bin" encoding="UTF-8" token="@BUILD@" value="${current.version} (${current.commit})"/>
                <chmod dir="${kvorum.home}/bin" includes="*" perm="755"/>
                <!--
                  a hash of the jars; it is part of the cache directory's name, because a cache is only valid for the
                  same jars
                -->
                <checksum algorithm="SHA-256" totalproperty="kvorum.build">
                  <fileset dir="${kvorum.home}" includes="bundle/*.jar,platform/*.jar,lib/org.*.jar,lib/ctl/*.jar"/>
                </checksum>
                <delete>
                  <fileset dir="${kvorum.home}" includes="**/*.SHA-256"/>
                </delete>
                <echo file="${kvorum.home}/lib/build" message="${kvorum.build}${line.separator}"/>
                <!-- the start of this build, so that ./kvorum also detects the changes that were made during it -->
                <touch file="${kvorum.home}/lib/build" datetime="${build.started}" pattern="yyyy-MM-dd'T'HH:mm:ssX"/>
                <!--
                  the JVM caches for fast starts from this directory; they are not published, because they are only
                  valid for one JDK and one path
                -->
                <exec unless:set="kvorum.caches.skip" executable="sh" dir="${kvorum.home}" osfamily="unix">
                  <arg value="-c"/>
                  <!-- services and tests start without JAVA_HOME, and may then get another JDK -->
                  <arg value="set -- bin/kvorum create-caches; &quot;$@&quot;; [ -z &quot;$JAVA_HOME&quot; ] || JAVA_HOME= &quot;$@&quot;"/>
                </exec>
              </target>
            </configuration>
          </execution>
          <execution>
            <id>stage</id>
            <phase>integration-test</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target xmlns:if="ant:if">
                <!-- replaces the creation time, so that the same bundles give the same index -->
                <replaceregexp file="${kvorum.home}/index.xml" match="increment=&quot;\d+&quot;" replace="increment=&quot;0&quot;"/>
                <delete dir="${kvorum.deb}"/>
                <delete dir="${project.build.directory}/filtered"/>
                <!-- the documentation, without links to files that are not shipped -->
                <delete dir="${kvorum.pages}"/>
                <copy todir="${kvorum.pages}">
                  <fileset dir="${kvorum.root}" includes="README.md,CHANGELOG.md,docs/**"/>
                </copy>
                <copy file="${kvorum.root}/SECURITY.md" todir="${kvorum.pages}/docs"/>
                <fileset id="pages" dir="${kvorum.pages}" includes="**/*.md"/>
                <replace file="${kvorum.pages}/README.md" encoding="UTF-8" token="](SECURITY" value="](docs/SECURITY"/>
                <replace file="${kvorum.pages}/docs/SECURITY.md" encoding="UTF-8" token="](docs/" value="]("/>
                <replace dir="${kvorum.pages}/docs" includes="**/*.md" encoding="UTF-8" token="../SECURITY.md" value="SECURITY.md"/>
                <replaceregexp flags="g" encoding="UTF-8" match="\[([^\]]+)\]\((?:\.\./)*((?:itests|bundles|distro|examples|CONTRIBUTING)[^)#]*)[^)]*\)" replace="\1 (`\2` in the sources)">
                  <fileset refid="pages"/>
                </replaceregexp>
                <replaceregexp flags="g" encoding="UTF-8" match="(`[^`]+`) \(\1 in the sources\)" replace="\1 (in the sources)">
                  <fileset refid="pages"/>
                </replaceregexp>
                <copy todir="${kvorum.deb}/usr/lib/systemd/system">
                  <fileset dir="${project.basedir}/systemd" includes="*.service"/>
                  <!-- the Debian package uses other directories, and a permanent user -->
                  <filterchain>
                    <tokenfilter>
                      <replacestring from="/opt/kvorum/bin/kvorum" to="/usr/bin/kvorum"/>
                      <replacestring from="/etc/default/kvorum" to="/etc/kvorum/kvorum.env"/>
                      <replacestring from="DynamicUser=yes" to="User=kvorum"/>
                    </tokenfilter>
                  </filterchain>
                </copy>
                <copy file="${project.basedir}/deb/kvorum.env" todir="${kvorum.deb}/etc/kvorum"/>
                <copy file="${project.basedir}/deb/copyright" todir="${kvorum.deb}/usr/share/doc/kvorum">
                  <filterset>
                    <filter token="URL" value="${kvorum.url}"/>
                  </filterset>
                </copy>
                <!-- the same format in which the plugin writes the versions of snapshots and release candidates -->
                <loadresource property="kvorum.deb.version">
                  <propertyresource name="project.version"/>
                  <filterchain>
                    <tokenfilter>
                      <replacestring from="-" to="~"/>
                    </tokenfilter>
                  </filterchain>
                </loadresource>
                <copy file="${project.basedir}/deb/changelog" todir="${project.build.directory}/filtered">
                  <filterset>
                    <filter token="VERSION" value="${kvorum.deb.version}"/>
                    <filter token="EMAIL" value="${kvorum.email}"/>
                  </filterset>
                </copy>
                <gzip src="${project.build.directory}/filtered/changelog" destfile="${kvorum.deb}/usr/share/doc/kvorum/changelog.gz"/>
                <exec executable="${java.home}/bin/java" failonerror="true">
                  <arg value="-XX:TieredStopAtLevel=1"/>
                  <arg value="-cp"/>
                  <arg value="${kvorum.home}/lib/utl/*${path.separator}${kvorum.home}/lib/ctl/*${path.separator}${kvorum.home}/bundle/*${path.separator}${kvorum.home}/backup/*"/>
                  <arg file="${project.basedir}/deb/ManPages.java"/>
                  <arg file="${kvorum.deb}/usr/share"/>
                </exec>
                <exec executable="sh" osfamily="unix" failonerror="true">
                  <arg file="${project.basedir}/runtime"/>
                  <arg file="${java.home}"/>
                  <arg file="${kvorum.runtime}"/>
                </exec>
                <mkdir dir="${kvorum.runtime}"/>
                <mkdir dir="${kvorum.deb}/etc/ca-certificates/update.d"/>
                <mkdir dir="${kvorum.deb}/usr/bin"/>
                <condition property="has.links">
                  <os family="unix"/>
                </condition>
                <!-- a link without a target would be omitted -->
                <copy todir="${kvorum.deb}/usr/share/kvorum/bin">
                  <fileset dir="${kvorum.home}/bin" excludes="*.cmd"/>
                </copy>
                <symlink if:set="has.links" link="${kvorum.deb}/usr/bin/kvorum" resource="../share/kvorum/bin/kvorum"/>
                <symlink if:set="has.links" link="${kvorum.deb}/usr/bin/kvorumctl" resource="../share/kvorum/bin/kvorumctl"/>
                <symlink if:set="has.links" link="${kvorum.deb}/usr/bin/kvorumutl" resource="../share/kvorum/bin/kvorumutl"/>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <!--
        The published files: index, archive and Debian package. They are built after the phase "package", which is
        enough to run a member.
      -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <!-- lists the artifact of each jar -->
          <execution>
            <id>artifacts</id>
            <phase>pre-integration-test</phase>
            <goals>
              <goal>list</goal>
            </goals>
            <configuration>
              <outputAbsoluteArtifactFilename>true</outputAbsoluteArtifactFilename>
              <outputFile>${project.build.directory}/artifacts.txt</outputFile>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>biz.aQute.bnd</groupId>
        <artifactId>bnd-indexer-maven-plugin</artifactId>
        <executions>
          <!-- an OSGi repository index for resolvers; its jars are in the same directory -->
          <execution>
            <id>index</id>
            <phase>pre-integration-test</phase>
            <goals>
              <goal>local-index</goal>
            </goals>
            <configuration>
              <indexName>kvorum</indexName>
              <inputDir>${kvorum.home}</inputDir>
              <indexFiles>
                <include>backup/*.jar</include>
                <include>bundle/*.jar</include>
                <include>platform/*.jar</include>
                <!-- the framework for which they are resolved -->
                <include>lib/org.apache.felix.framework.jar</include>
              </indexFiles>
              <baseFile>${kvorum.home}</baseFile>
              <outputFile>${kvorum.home}/index.xml</outputFile>
              <includeGzip>false</includeGzip>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-assembly-plugin</artifactId>
        <executions>
          <execution>
            <id>tar</id>
            <phase>post-integration-test</phase>
            <goals>
              <goal>single</goal>
            </goals>
            <configuration>
              <descriptors>
                <descriptor>assembly/tar.xml</descriptor>
              </descriptors>
              <finalName>kvorum-${project.version}</finalName>
              <appendAssemblyId>false</appendAssemblyId>
            </configuration>
          </execution>
          <execution>
            <id>deb</id>
            <phase>post-integration-test</phase>
            <goals>
              <goal>single</goal>
            </goals>
            <configuration>
              <descriptors>
                <descriptor>assembly/deb.xml</descriptor>
              </descriptors>
              <finalName>deb</finalName>
              <appendAssemblyId>false</appendAssemblyId>
              <attach>false</attach>
            </configuration>
          </execution>
        </executions>
        <configuration>
          <tarLongFileMode>posix</tarLongFileMode>
          <archiverConfig>
            <overrideUid>0</overrideUid>
            <overrideGid>0</overrideGid>
            <overrideUserName>root</overrideUserName>
            <overrideGroupName>root</overrideGroupName>
          </archiverConfig>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.vafer</groupId>
        <artifactId>jdeb</artifactId>
        <executions>
          <execution>
            <id>deb</id>
            <phase>post-integration-test</phase>
            <goals>
              <goal>jdeb</goal>
            </goals>
            <configuration>
              <skipPOMs>false</skipPOMs>
              <controlDir>${project.basedir}/deb/control</controlDir>
              <changesEnabled>false</changesEnabled>
              <deb>${project.build.directory}/kvorum_${project.version}_${kvorum.architecture}.deb</deb>
              <attach>true</attach>
              <outputTimestamp>${project.build.outputTimestamp}</outputTimestamp>
              <dataSet>
                <data>
                  <type>archive</type>
                  <src>${project.build.directory}/deb.tar</src>
                </data>
              </dataSet>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- Debian's name for it differs from Java's. -->
    <profile>
      <id>arm64</id>
      <activation>
        <os>
          <arch>aarch64</arch>
        </os>
      </activation>
      <properties>
        <kvorum.architecture>arm64</kvorum.architecture>
      </properties>
    </profile>
    <!-- For ./kvorum. It builds only up to the phase "compile", and so neither compiles tests nor resolves bundles. -->
    <profile>
      <id>run</id>
      <properties>
        <phase.prepare>process-resources</phase.prepare>
        <phase.assemble>compile</phase.assemble>
      </properties>
    </profile>
  </profiles>
</project>

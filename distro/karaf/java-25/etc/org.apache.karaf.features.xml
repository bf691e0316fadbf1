<?xml version="1.0" encoding="UTF-8"?>
<!-- SPDX-License-Identifier: Apache-2.0 -->
<!-- Runs Karaf 4.4.10 on Java 25, with the shell and the access control of Karaf 4.5.0. See docs/extend/osgi.md. -->
<featuresProcessing xmlns="http://karaf.apache.org/xmlns/features-processing/v1.0.0"
    xmlns:f="http://karaf.apache.org/xmlns/features/v1.6.0">
  <bundleReplacements>
    <!-- In 4.4.10, these find the user and the roles with methods that do not work on Java 25. -->
    <bundle mode="maven" originalUri="mvn:org.apache.karaf.shell/org.apache.karaf.shell.core/4.4.10"
        replacement="mvn:org.apache.karaf.shell/org.apache.karaf.shell.core/4.5.0"/>
    <bundle mode="maven" originalUri="mvn:org.apache.karaf.shell/org.apache.karaf.shell.ssh/4.4.10"
        replacement="mvn:org.apache.karaf.shell/org.apache.karaf.shell.ssh/4.5.0"/>
    <bundle mode="maven" originalUri="mvn:org.apache.karaf.bundle/org.apache.karaf.bundle.core/4.4.10"
        replacement="mvn:org.apache.karaf.bundle/org.apache.karaf.bundle.core/4.5.0"/>
    <bundle mode="maven" originalUri="mvn:org.apache.karaf.jaas/org.apache.karaf.jaas.command/4.4.10"
        replacement="mvn:org.apache.karaf.jaas/org.apache.karaf.jaas.command/4.5.0"/>
    <bundle mode="maven" originalUri="mvn:org.apache.karaf.management/org.apache.karaf.management.server/4.4.10"
        replacement="mvn:org.apache.karaf.management/org.apache.karaf.management.server/4.5.0"/>

    <!-- What the new versions need. -->
    <bundle mode="maven" originalUri="mvn:org.apache.karaf.shell/org.apache.karaf.shell.commands/4.4.10"
        replacement="mvn:org.apache.karaf.shell/org.apache.karaf.shell.commands/4.5.0"/>
    <bundle mode="maven" originalUri="mvn:org.apache.karaf.jaas/org.apache.karaf.jaas.config/4.4.10"
        replacement="mvn:org.apache.karaf.jaas/org.apache.karaf.jaas.config/4.5.0"/>
    <bundle mode="maven" originalUri="mvn:org.apache.karaf.jaas/org.apache.karaf.jaas.modules/4.4.10"
        replacement="mvn:org.apache.karaf.jaas/org.apache.karaf.jaas.modules/4.5.0"/>
    <bundle mode="maven" originalUri="mvn:org.apache.sshd/sshd-osgi/2.17.1"
        replacement="mvn:org.apache.sshd/sshd-osgi/2.20.0"/>
    <bundle mode="maven" originalUri="mvn:org.apache.sshd/sshd-scp/2.17.1"
        replacement="mvn:org.apache.sshd/sshd-scp/2.20.0"/>
    <bundle mode="maven" originalUri="mvn:org.apache.sshd/sshd-sftp/2.17.1"
        replacement="mvn:org.apache.sshd/sshd-sftp/2.20.0"/>
    <bundle mode="maven" originalUri="mvn:org.bouncycastle/bcpkix-jdk18on/1.83"
        replacement="mvn:org.bouncycastle/bcpkix-jdk18on/1.87"/>
    <bundle mode="maven" originalUri="mvn:org.bouncycastle/bcprov-jdk18on/1.83"
        replacement="mvn:org.bouncycastle/bcprov-jdk18on/1.87"/>
    <bundle mode="maven" originalUri="mvn:org.bouncycastle/bcutil-jdk18on/1.83"
        replacement="mvn:org.bouncycastle/bcutil-jdk18on/1.87"/>

    <!-- The same code, with imports that accept JLine 4. -->
    <bundle mode="maven" originalUri="mvn:org.apache.karaf.features/org.apache.karaf.features.command/4.4.10"
        replacement="wrap:mvn:org.apache.karaf.features/org.apache.karaf.features.command/4.4.10$overwrite=merge&amp;Import-Package=*"/>
  </bundleReplacements>

  <featureReplacements>
    <!-- The shell needs JLine 4. The URL above needs the feature wrap, which only "replace" can add. -->
    <replacement mode="replace">
      <feature name="jline" version="3.30.6" hidden="true">
        <f:feature prerequisite="true">wrap</f:feature>
        <f:bundle start-level="30">mvn:org.jline/jline/4.7.1</f:bundle>
      </feature>
    </replacement>
    <!-- The new login modules need it. -->
    <replacement mode="merge">
      <feature name="jaas" version="4.4.10">
        <f:bundle start-level="30">mvn:jakarta.activation/jakarta.activation-api/2.1.4</f:bundle>
        <f:bundle start-level="30">mvn:jakarta.xml.bind/jakarta.xml.bind-api/4.0.4</f:bundle>
      </feature>
    </replacement>
  </featureReplacements>
</featuresProcessing>

<?xml version="1.0" encoding="UTF-8"?>
<!-- SPDX-License-Identifier: Apache-2.0 -->
<!-- The program as an archive that can be unpacked in any directory. -->
<assembly xmlns="http://maven.apache.org/ASSEMBLY/2.2.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/ASSEMBLY/2.2.0 https://maven.apache.org/xsd/assembly-2.2.0.xsd">
  <id>tar</id>
  <formats>
    <format>tar.gz</format>
  </formats>
  <baseDirectory>kvorum-${project.version}</baseDirectory>
  <fileSets>
    <fileSet>
      <directory>${kvorum.home}</directory>
      <outputDirectory>/</outputDirectory>
      <excludes>
        <!-- files that were created by starting the program in the build directory -->
        <exclude>cache/**</exclude>
        <!-- the JVM caches are valid for only one JDK -->
        <exclude>lib/cache/**</exclude>
        <exclude>bin/**</exclude>
        <exclude>plugins/**</exclude>
      </excludes>
      <fileMode>0644</fileMode>
      <directoryMode>0755</directoryMode>
    </fileSet>
    <fileSet>
      <directory>${kvorum.home}/bin</directory>
      <outputDirectory>bin</outputDirectory>
      <fileMode>0755</fileMode>
      <directoryMode>0755</directoryMode>
    </fileSet>
    <fileSet>
      <directory>${project.basedir}/plugins</directory>
      <outputDirectory>plugins</outputDirectory>
      <fileMode>0644</fileMode>
      <directoryMode>0755</directoryMode>
    </fileSet>
    <fileSet>
      <directory>${project.basedir}/karaf/java-25</directory>
      <outputDirectory>karaf</outputDirectory>
      <excludes>
        <exclude>bin/**</exclude>
      </excludes>
      <fileMode>0644</fileMode>
      <directoryMode>0755</directoryMode>
    </fileSet>
    <fileSet>
      <directory>${project.basedir}/karaf/java-25/bin</directory>
      <outputDirectory>karaf/bin</outputDirectory>
      <fileMode>0755</fileMode>
      <directoryMode>0755</directoryMode>
    </fileSet>
    <fileSet>
      <directory>${kvorum.pages}</directory>
      <outputDirectory>/</outputDirectory>
      <fileMode>0644</fileMode>
      <directoryMode>0755</directoryMode>
    </fileSet>
  </fileSets>
</assembly>

<?xml version="1.0" encoding="UTF-8"?>
<!-- SPDX-License-Identifier: Apache-2.0 -->
<features name="example" xmlns="http://karaf.apache.org/xmlns/features/v1.6.0">
  <feature name="example" version="1.0.0">
    <feature>kvorum</feature>
    <feature>kvorum-console</feature>
    <feature>kvorum-leader</feature>
    <feature>kvorum-sharedconfig</feature>
    <feature>kvorum-shell</feature>
    <bundle>mvn:example/example.cluster/1.0.0</bundle>
  </feature>
</features>

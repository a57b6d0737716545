<?xml version="1.0"?>
<!DOCTYPE module PUBLIC "-//Checkstyle//DTD Checkstyle Configuration 1.3//EN" "https://checkstyle.org/dtds/configuration_1_3.dtd">
<!-- What neither the formatter nor the compiler checks. Sizes are no rule: a file is as long as its one job. -->
<module name="Checker">
  <property name="severity" value="error"/>
  <module name="JavadocPackage"/>
  <module name="SuppressionSingleFilter">
    <property name="checks" value="JavadocPackage"/>
    <property name="files" value="[\\/]src[\\/]test[\\/]"/>
  </module>
  <module name="TreeWalker">
    <module name="TodoComment"><property name="format" value="TODO(?! \(#\d+\))|FIXME|XXX"/></module>
    <module name="EmptyCatchBlock"/>
    <module name="AvoidStarImport"/>
    <!-- Gson is on the class path only for gRPC and protobuf-java-util. Our JSON library is Jackson. -->
    <module name="IllegalImport"><property name="illegalPkgs" value="com.google.gson"/></module>
  </module>
</module>

@echo off
rem SPDX-License-Identifier: Apache-2.0
rem For the scripts in bin, on Windows. Sets _home, and _java to the command for the program in the first argument.
for %%d in ("%~dp0..") do set "_home=%%~fd"
set "_exe=java.exe"
if defined JAVA_HOME set "_exe=%JAVA_HOME%\bin\java.exe"
if defined KVORUM_JAVA_HOME set "_exe=%KVORUM_JAVA_HOME%\bin\java.exe"
set _java="%_exe%" "@%_home%\lib\jvm\all.options" "@%_home%\lib\jvm\%1.options" "-Dkvorum.home=%_home%"
rem Unlike the option in since-jdk24.options, all JDKs accept this property.
set _java=%_java% -Dsun.misc.unsafe.memory.access=allow %KVORUM_JAVA_OPTS%

@echo off
rem SPDX-License-Identifier: Apache-2.0
rem For the scripts in bin, on Windows. Sets _home, and _java to the command for the program in the first argument.
for %%d in ("%~dp0..") do set "_home=%%~fd"
set "_exe=java.exe"
if defined JAVA_HOME set "_exe=%JAVA_HOME%\bin\java.exe"
if defined KVORUM_JAVA_HOME set "_exe=%KVORUM_JAVA_HOME%\bin\java.exe"
set _version=0
for /f "tokens=3,4 delims=.+- " %%a in ('call "%_exe%" -fullversion 2^>^&1') do if "%%a"=="version" set _version=%%b
set _version=%_version:"=%
if %_version% LSS 25 (
    echo %1: needs a JDK 25 or newer, but "%_exe%" is not one; set JAVA_HOME or KVORUM_JAVA_HOME 1>&2
    exit /b 1
)
set _java="%_exe%"
rem A later JDK may have deprecated or removed some of our options.
if %_version% GTR 25 set _java=%_java% -XX:+IgnoreUnrecognizedVMOptions -XX:-PrintWarnings
set _java=%_java% "@%_home%\lib\jvm\all.options" "@%_home%\lib\jvm\%1.options" "-Dkvorum.home=%_home%"
set _java=%_java% %KVORUM_JAVA_OPTS%
exit /b 0

@echo off
rem SPDX-License-Identifier: Apache-2.0
rem A command-line client with the commands of etcdctl; see kvorumctl --help.
setlocal
call "%~dp0..\lib\java.cmd" kvorumctl
if errorlevel 1 exit /b 1
%_java% -jar "%_home%\lib\kvorumctl.jar" %*
exit /b %ERRORLEVEL%

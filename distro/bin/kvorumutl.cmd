@echo off
rem SPDX-License-Identifier: Apache-2.0
rem Maintains the files of stopped members, with the commands of etcdutl; see kvorumutl --help.
setlocal
call "%~dp0..\lib\java.cmd" kvorumutl
if errorlevel 1 exit /b 1
%_java% -jar "%_home%\lib\kvorum.jar" %*
exit /b %ERRORLEVEL%

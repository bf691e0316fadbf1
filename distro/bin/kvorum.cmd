@echo off
rem SPDX-License-Identifier: Apache-2.0
rem Starts a member or a proxy on Windows, for development.
setlocal
call "%~dp0..\lib\java.cmd" kvorum
if errorlevel 1 exit /b 1
if "%~1"=="create-caches" (
    echo kvorum: JVM caches are not used on Windows 1>&2
    exit /b 1
)
set _proxy=false
if "%~1"=="gateway" set _proxy=true
if "%~1"=="grpc-proxy" set _proxy=true
if not defined KVORUM_CACHE_DIR set "KVORUM_CACHE_DIR=%LOCALAPPDATA%\kvorum"
set /p _build=<"%_home%\lib\build"
%_java% -Dkvorum.proxy=%_proxy% "-Dkvorum.cache=%KVORUM_CACHE_DIR%\%_build:~0,16%" -jar "%_home%\lib\kvorum.jar" %*
exit /b %ERRORLEVEL%

@echo off
rem Runs DefraDB with the Java runtime of this package.
rem   DEFRADB_HEAP       heap of a node (default 512m)
rem   DEFRADB_JAVA_OPTS  further options of the Java machine
rem When the first node and the first client command end, Java writes an archive of the classes that
rem they loaded to the folder lib, with which later ones start faster.
setlocal EnableExtensions DisableDelayedExpansion
call :locate
set "node=-Xms192m -XX:NewSize=128m -Xmx512m"
if defined DEFRADB_HEAP set "node=-Xmx%DEFRADB_HEAP%"

set role=client
set heap=-Xmx256m
set archive=
:word
if "%~1"=="" goto run
for %%c in (backup verify repair) do if "%~1"=="%%c" set "heap=-Xmx512m -XX:TieredStopAtLevel=4"
for %%w in (backup fleet keyring identity version completion help) do if "%~1"=="%%w" goto run
if "%~1"=="client" set archive=-XX:+AutoCreateSharedArchive "-XX:SharedArchiveFile=%home%\lib\client.jsa"
if "%~1"=="start" set archive=-XX:+AutoCreateSharedArchive "-XX:SharedArchiveFile=%home%\lib\node.jsa"
rem config shows what fits in the heap of a node.
for %%w in (start config) do if "%~1"=="%%w" set "role=node" & set "heap=%node% -XX:+ExitOnOutOfMemoryError"
for %%w in (client start config) do if "%~1"=="%%w" goto run
shift /1
goto word

:run
set options="@%home%\lib\jvm\common.options" "@%home%\lib\jvm\%role%.options" %heap%
rem A jump to a missing label ends this script, but not its line. So Java runs outside of a script,
rem and Ctrl-C does not lead to the question whether to terminate the batch job. npm does the same.
endlocal & goto #ended# 2>nul || title %COMSPEC% & "%home%\runtime\bin\java.exe" %options% %archive% "-Djava.library.path=%home%\lib\native" --enable-native-access=io.defradb %DEFRADB_JAVA_OPTS% -m io.defradb/io.defradb.cli.Main %*

rem If the command was typed in quotes, %~dp0 is right only in a subroutine.
:locate
for %%i in ("%~dp0..") do set "home=%%~fi"
exit /b

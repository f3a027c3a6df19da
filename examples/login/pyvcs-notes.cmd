rem Press Win+R, and enter shell:startup. Save this file in the folder that opens, with your own paths.
start "pyvcs" /min "%USERPROFILE%\.local\bin\pyvcs.exe" -C "%USERPROFILE%\notes" watch

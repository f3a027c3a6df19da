#!/usr/bin/env bash
# Run a program of the real Windows CPython under wine, with this checkout installed in it:
#
#     tests/support/wine.sh pyvcs demo
#     tests/support/wine.sh pytest tests/objects
#
# The first run sets up build/windows, which takes a minute and 1 GB. It needs wine, micromamba
# and GNU ld on x86-64 Linux.
#
# wine is like Windows in what matters most: open and mapped files can't be removed, names ignore
# case, and Python has no fork, fcntl or dir_fd. But it has no console, no virus scanner and no
# limit on paths, and os.symlink succeeds without making a link. The shell of Git for Windows can't
# start other programs there, so it is not in PATH, and there is no git.
set -euo pipefail

checkout=$(realpath "$(dirname "$(realpath "$0")")/../..")
home=$checkout/build/windows
python=$home/python
# pyvcs needs 3.15, but CI finds no build of it for Windows on conda-forge.
version=${WINDOWS_PYTHON:-3.14}
customize=("$checkout"/tests/support/{python314,wine_sitecustomize}.py)

# Not in the checkout: it has a symlink to /, which the builder of the site would follow for ever.
export WINEPREFIX=${WINEPREFIX:-/tmp/pyvcs-wine-$UID} WINEDEBUG=-all LC_ALL=C.UTF-8
export WINEDLLOVERRIDES='mscoree,mshtml,winedbg.exe=' # no dialog may wait for a click
export WINEPATH="Z:$python;Z:$python/Scripts;Z:$python/Library/bin"
export PYTHONUTF8=1 # the default from Python 3.15 on
unset PYTHONDONTWRITEBYTECODE

# Python for Windows can't use a terminal or a file of Linux as its output, but it can use pipes.
in_wine() {
  { wine "$@" 2>&1 >&3 3>&- | cat >&2; } 3>&1 | cat
}

# Services start here, or they would inherit those pipes and keep them open.
start_wine() {
  mkdir -p "$WINEPREFIX"
  if wineserver --persistent="${WINE_IDLE_SECONDS:-30}"; then wineboot; fi
  [ -e "$WINEPREFIX/win10" ] || { wine winecfg -v win10 && touch "$WINEPREFIX/win10"; }
  rm -f "$WINEPREFIX"/dosdevices/{com,lpt}* # a file aux.c must not reach a real serial port
} </dev/null >/dev/null 2>&1

install_python() {
  rm -rf "$python"
  micromamba create --yes --quiet --platform win-64 --prefix "$python" --channel conda-forge \
    "python=$version" m2-bash ||
    { echo "micromamba could not install Python $version for win-64" >&2; exit 1; }
  rm -rf "${python:?}/lib" # packages for all systems went there, and it would hide `Lib`
  # Libraries written in Rust ask for random bytes by a name that wine 8 doesn't know.
  printf 'LIBRARY bcryptprimitives.dll\nEXPORTS\nProcessPrng = advapi32.SystemFunction036\n' \
    >"$home/random.def"
  ld -m i386pep --shared --entry 0 --output "$python/bcryptprimitives.dll" "$home/random.def"
  cat "${customize[@]}" >"$python/Lib/sitecustomize.py"
}

# uv picks the wheels for Windows from outside. Only pip inside makes pyvcs.exe and pytest.exe.
install_packages() {
  "${PYTHON:-python3}" -m venv "$home/uv"
  "$home/uv/bin/pip" install --quiet --disable-pip-version-check uv
  "$home/uv/bin/uv" pip install --quiet --python "$home/uv/bin/python" --only-binary :all: \
    --python-platform windows --python-version "$version" --target "$python/Lib/site-packages" \
    --requirements "$checkout/pyproject.toml" --all-extras --group "$checkout/pyproject.toml:test" \
    --excludes <(echo pyvcs-store) pip setuptools
  in_wine python -m pip install --quiet --no-index --no-deps --no-build-isolation \
    --ignore-requires-python --no-warn-script-location --editable "Z:$checkout"
}

for program in wine micromamba ld; do
  command -v $program >/dev/null || { echo "$program is not installed" >&2; exit 1; }
done
start_wine
recipe=$(echo "$version" | cat - "$0" "${customize[@]}" "$checkout/pyproject.toml" | sha256sum)
if [ "$(cat "$home/installed" 2>/dev/null)" != "$recipe" ]; then
  echo "installing Python $version for Windows into $home" >&2
  rm -f "$home/installed"
  mkdir -p "$home"
  { install_python; install_packages; } </dev/null >&2
  printf '#!/bin/sh\nexec "%s" python -P -m pyvcs "$@"\n' "$(realpath "$0")" >"$home/pyvcs"
  chmod +x "$home/pyvcs"
  echo "$recipe" >"$home/installed"
fi
# With `-P`, the folders of the checkout are not importable as `merge` or `cli`.
if [ "$1" = pytest ]; then set -- python -P -m "$@"; fi
in_wine "$@"

"""Bridge the gaps of wine 8. wine.sh installs this as `sitecustomize`, after python314.py."""

import _winapi
import sys

# wine 8 aborts a program that calls CopyFile2 or VariantToString. Without these two,
# `shutil` and `platform` use their portable code.
del _winapi.CopyFile2
sys.modules["_wmi"] = None

"""Bridge the gaps of wine 8 and of Python 3.14. wine.sh installs this as `sitecustomize`."""

import _winapi
import sys

# wine 8 aborts a program that calls CopyFile2 or VariantToString. Without these two,
# `shutil` and `platform` use their portable code.
del _winapi.CopyFile2
sys.modules["_wmi"] = None

# Python 3.14 has no lazy imports, so these functions do nothing, and all modules load at once.
if not hasattr(sys, "set_lazy_imports"):
    sys.get_lazy_imports = lambda: "normal"
    sys.get_lazy_imports_filter = lambda: None
    sys.set_lazy_imports = sys.set_lazy_imports_filter = lambda _: None

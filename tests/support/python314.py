"""Let Python 3.14 run pyvcs, by making all imports eager. Run this file before any other.

Tests need that version under wine, and for its other tables of Unicode.
"""

import re
import sys
from importlib.machinery import SourceFileLoader

if not hasattr(sys, "set_lazy_imports"):
    sys.get_lazy_imports = lambda: "normal"
    sys.get_lazy_imports_filter = lambda: None
    sys.set_lazy_imports = sys.set_lazy_imports_filter = lambda _: None

    def source_to_code(self, data, *rest, real=SourceFileLoader.source_to_code, **named):
        if isinstance(data, bytes):
            data = re.sub(rb"(?m)^lazy (?=from |import )", b"", data)
        return real(self, data, *rest, **named)

    SourceFileLoader.source_to_code = source_to_code

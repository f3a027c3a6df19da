"""Small programs whose time the benchmarks measure."""

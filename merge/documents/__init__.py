"""Merge JSON, YAML, TOML and INI by value, and keep every other byte of the text."""

"""Ways to type commands and to read what they print. Start with terminal.py."""

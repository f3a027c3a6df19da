"""Erase the content of old files: find it, ask the other replicas, and destroy it here."""

"""Open conflicts."""

"""What must hold after each command, for each merge, and at the end of a run."""

"""Plan the files that resolve conflicts. operations/resolve/ then writes or commits them.

Start with plan_resolutions.py, which applies `Resolutions` to `PlannedFiles` (planned_files.py).
choose_sides.py finds the sides of one writer.
"""

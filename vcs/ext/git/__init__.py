"""Import from git, export to git, and merge files for git. See docs/formats/git.md."""

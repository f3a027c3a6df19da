"""`python -m pyvcs` is `pyvcs`."""

from pyvcs.cli.main import main

if __name__ == "__main__":
    main()

"""The command of the script that the pytest plugin gives to a scenario. Kept failures contain it, so it must keep working."""

import os
import sys

from ._bytecode import trust_installed_packages

if "STORMGLASS_TEST" not in os.environ:
    sys.exit("this module runs only inside the simulation; use `pytest --stormglass FILE`, or the command `stormglass`")

# Writes take virtual time, and are dropped anyway.
sys.dont_write_bytecode = True
trust_installed_packages()

from ._inside import main

main()

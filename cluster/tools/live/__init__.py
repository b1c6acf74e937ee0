"""The parts of the scripts that test a running node."""

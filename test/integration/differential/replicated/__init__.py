"""Runs the scripts of the differential fuzzer on one server, and compares its replica with it."""

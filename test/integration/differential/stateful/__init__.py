"""A stateful differential fuzzer, which runs random scripts on Sixfold and on MySQL 8.0 and compares every step.

Generation   script_generator   chooses the steps of a script from a seed
             definitions, alterations, changes, queries, expressions   write the statements
             schema, column_types   describe the tables that exist and the values that fit them
             steps   defines a step, and the markup for parameters and removable parts
Execution    client   implements the text protocol and the binary protocol
             comparison   runs a step on both servers and classifies the difference
             tolerated   lists the differences that are not faults
Reporting    shrinker   reduces a failure to a small script
             campaign   runs many seeds and groups their failures

docs/internals/testing.md describes how to run it.
"""

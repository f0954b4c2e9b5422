"""Compares Sixfold with MariaDB and MySQL. test/bench/bench.py is the command, and docs/benchmarks.md gives the method.

    settings    the sizes and durations, and the profiles that select them
    runner      runs the sections and saves the results; time_limit interrupts those that hang
    server_pool starts and removes the servers
    sections    the measurements, one module for each subject
    datasets    the tables that the sections use; tpcc_data holds those of the TPC-C-style workload
    sixfold     the cluster; peers holds MariaDB and MySQL, and server what they have in common
    sysbench    the load generator; its own scripts are in lua/
    results     the JSON file of a run
    targets     the rows of the report, with their floors and goals
    report      the tables in Markdown; chart draws the bar chart
"""

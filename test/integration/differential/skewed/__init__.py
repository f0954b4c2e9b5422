"""Generates tables with skewed data and queries on them, to find bad plans.

tables.py and queries.py are the generators. plan_comparison.py compares the rows that Sixfold and MySQL examine.
"""

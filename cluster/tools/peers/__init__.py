"""Machines for the tests to talk to, made of other people's protocol libraries."""

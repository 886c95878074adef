"""What scripts/test is made of. tests/run.py has the steps and their order."""

"""Waiting whose end is a measurement: it looks as often after a minute as at the start."""

import functools

import herdlab

until = functools.partial(herdlab.until, backoff=0)

"""Computes sales per minute and best sellers from the topic of the shop's orders."""

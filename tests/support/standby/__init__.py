# SPDX-License-Identifier: GPL-3.0-or-later
"""Patroni, etcd, HAProxy and sites on loopback; a vote driven from outside; and the checks after it. For Linux."""

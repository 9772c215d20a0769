#!/usr/bin/env python3
"""on_terminal.py COLUMNS[xROWS] COMMAND...: runs a command with its output on a terminal, and copies that output."""

import fcntl
import os
import struct
import subprocess
import sys
import termios
import tty

columns, _, rows = sys.argv[1].partition("x")
master, terminal = os.openpty()
tty.setraw(terminal)
fcntl.ioctl(terminal, termios.TIOCSWINSZ, struct.pack("4H", int(rows or 24), int(columns), 0, 0))
with subprocess.Popen(sys.argv[2:], stdout=terminal) as command:
    os.close(terminal)
    try:
        while data := os.read(master, 4096):
            sys.stdout.buffer.write(data)
    except OSError:  # EIO: the command has closed the terminal
        pass
sys.exit(command.returncode)

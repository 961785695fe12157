"""Passes the frames between two TAP devices on, each after a delay.

python3 delay.py MILLISECONDS DEVICE DEVICE
"""

import fcntl
import os
import select
import struct
import sys
import time
from collections import deque

TUNSETIFF = 0x400454CA
IFF_TAP = 0x0002
IFF_NO_PI = 0x1000


def attach(name: str) -> int:
    device = os.open("/dev/net/tun", os.O_RDWR)
    fcntl.ioctl(device, TUNSETIFF, struct.pack("16sH22x", name.encode(), IFF_TAP | IFF_NO_PI))
    return device


def main() -> None:
    delay = int(sys.argv[1]) / 1000
    near, far = attach(sys.argv[2]), attach(sys.argv[3])
    # The test's machines keep the cores busy, and that must not add to the delay.
    os.nice(-20)
    waiting: deque[tuple[float, int, bytes]] = deque()
    while True:
        pause = max(0.0, waiting[0][0] - time.monotonic()) if waiting else None
        for device in select.select([near, far], [], [], pause)[0]:
            waiting.append((time.monotonic() + delay, far if device == near else near, os.read(device, 65536)))
        while waiting and waiting[0][0] <= time.monotonic():
            _, device, frame = waiting.popleft()
            try:
                os.write(device, frame)
            except OSError:
                # The device is not up yet.
                continue


if __name__ == "__main__":
    main()
